// Keyboard shortcuts. Each element triggers a control that is also on the page.
export function installKeyboardShortcuts() {
  let cursor = -1;
  const rows = () => [...document.querySelectorAll("[data-row]")];
  const row = () => rows()[cursor];
  const moveCursor = (step) => {
    const all = rows();
    if (!all.length) return;
    cursor = Math.min(Math.max(cursor + step, 0), all.length - 1);
    all.forEach((element, index) => element.classList.toggle("here", index === cursor));
    const target = all[cursor].querySelector("a.cause") ?? all[cursor].querySelector("input");
    target?.focus({ preventScroll: true });
    all[cursor].scrollIntoView({ block: "nearest" });
  };
  const elementForKey = (key) => document.querySelector(`[data-key="${key}"]`);
  const actions = {
    j: () => moveCursor(1),
    k: () => moveCursor(-1),
    x: () => row()?.querySelector("input[type=checkbox]")?.click(),
    r: () => (document.querySelector("[data-chosen]:not([hidden])") ?? elementForKey("r"))?.click(),
    e: () => elementForKey("e")?.focus(),
    c: () => elementForKey("c")?.focus(),
    "/": () => {
      document.querySelector(".fold")?.setAttribute("open", "");
      elementForKey("/")?.focus();
    },
    "?": () => document.getElementById("keys").showModal(),
  };
  document.addEventListener("keydown", (event) => {
    const isTyping = event.target.matches("input:not([type=checkbox]), textarea, select");
    if (event.key === "Escape" && isTyping) event.target.blur();
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey || document.querySelector("dialog[open]")) return;
    if (event.key === "Enter" && event.target.matches("input")) {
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
