// Keyboard shortcuts. Each element triggers a control that is also on the page.
export function installKeyboardShortcuts() {
  // The cursor is the focus, which stays with its row when the list changes.
  const row = () => document.activeElement.closest("[data-row]");
  const moveCursor = (step) => {
    const rows = [...document.querySelectorAll("[data-row]")];
    const next = rows[Math.min(Math.max(rows.indexOf(row()) + step, 0), rows.length - 1)];
    if (!next) return;
    next.tabIndex = -1;
    (next.querySelector("a.cause") ?? next).focus({ preventScroll: true });
    next.scrollIntoView({ block: "nearest" });
  };
  const elementForKey = (key) => [...document.querySelectorAll(`[data-key="${key}"]`)].find((each) => each.checkVisibility());
  const search = () => {
    elementForKey("c")?.focus();
    elementForKey("c")?.select();
  };
  const actions = {
    j: () => moveCursor(1),
    k: () => moveCursor(-1),
    x: () => row()?.querySelector("input[type=checkbox]")?.click(),
    r: () => elementForKey("r")?.click(),
    e: () => elementForKey("e")?.focus(),
    c: search,
    "/": () => {
      document.querySelector(".fold")?.setAttribute("open", "");
      if (elementForKey("/")) elementForKey("/").focus();
      else search();
    },
    "?": () => document.getElementById("keys").showModal(),
  };
  document.addEventListener("keydown", (event) => {
    const isTyping = event.target.matches("input:not([type=checkbox]), textarea, select");
    if (event.key === "Escape" && isTyping) event.target.blur();
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey || document.querySelector("dialog[open]")) return;
    if (event.key === "Enter" && event.target.matches("[data-row] input")) {
      event.preventDefault(); // In a checkbox, Enter would press the form's first button.
      event.target.closest("[data-row]")?.querySelector("a.cause")?.click();
    }
    const action = actions[event.key];
    if (action) {
      event.preventDefault();
      action();
    }
  });
}
