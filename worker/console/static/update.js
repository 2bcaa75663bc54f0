// Makes a part of the page look like a fresh copy of it. The elements stay, and so do the focus, the ticks and the input.

// The user or a script has set these.
const KEPT_ATTRIBUTES = new Set(["open", "tabindex"]);

export function updateElement(element, fresh) {
  if (isInUse(element)) return;
  for (const { name } of [...element.attributes]) {
    if (!fresh.hasAttribute(name) && !KEPT_ATTRIBUTES.has(name)) element.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (element.getAttribute(name) !== value && !KEPT_ATTRIBUTES.has(name)) element.setAttribute(name, value);
  }
  // Once the user has typed in a field, it no longer follows its attribute.
  if (element.matches("input") && element.value !== fresh.value) element.value = fresh.value;
  updateChildren(element, fresh);
}

// A form that the user is working on stays whole, because its hidden fields tell what the user has seen.
function isInUse(element) {
  if (element.matches("[data-keep], form[aria-busy]")) return true;
  const fields = element.matches("form") ? element.querySelectorAll("input:not([type=checkbox]), textarea") : [];
  return [...fields].some((field) => field.value !== field.defaultValue);
}

function updateChildren(parent, fresh) {
  const unmatched = Map.groupBy(parent.childNodes, keyOf);
  const pairs = [...fresh.childNodes].map((child) => [unmatched.get(keyOf(child))?.shift(), child]);
  for (const node of [...unmatched.values()].flat()) {
    // A row that the user has chosen may only have moved to the next page.
    if (node.matches?.("[data-row]:is(:focus-within, :has(:checked))")) node.classList.add("gone");
    else if (!node.matches?.("[data-keep][role=alert]")) node.remove();
  }
  let next = parent.firstChild;
  for (const [match, child] of pairs) {
    if (match instanceof Element) updateElement(match, child);
    else if (match && match.data !== child.data) match.data = child.data;
    if (match && match === next) next = next.nextSibling;
    else parent.insertBefore(match ?? child, next);
  }
}

// Nodes with equal keys are matched in their order. A row is known by its link, and a button by its action.
function keyOf(node) {
  if (!(node instanceof Element)) return node.nodeName;
  if (node.hasAttribute("id")) return `#${node.getAttribute("id")}`; // In a form, `.id` may be a field.
  const link = node.matches("[data-row]") ? (node.querySelector("a.cause") ?? node.querySelector("a")) : null;
  const names = ["name", "action", "formaction"].map((name) => node.getAttribute(name));
  const value = node.matches("option, button") ? node.value : null;
  return JSON.stringify([node.nodeName, node.classList[0], link?.getAttribute("href"), value, ...names]);
}
