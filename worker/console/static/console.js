// Progressive enhancements for the console. Every page also works without JavaScript.
import { streamEvents } from "./events.js";
import { installFormHandlers } from "./forms.js";
import { installKeyboardShortcuts } from "./keys.js";
import { refreshPeriodically } from "./refresh.js";

// Show the number of selected rows in the buttons that act on them.
// Their checkboxes have `autocomplete="off"`, because the Back button would restore the ticks by position.
function showSelection() {
  const count = document.querySelectorAll("[data-row] :checked").length;
  for (const number of document.querySelectorAll("[data-chosen-count]")) number.textContent = count;
}
document.addEventListener("change", showSelection);

// After an export, the list keeps its rows. So a purge deletes no dead letter that has come since.
document.addEventListener("click", ({ target }) => {
  const link = target.closest("[data-export]");
  if (!link) return;
  const address = new URL(location);
  for (const [name, value] of new URL(link.href).searchParams) {
    if (["up_to", "since", "until"].includes(name)) address.searchParams.set(name, value);
  }
  history.replaceState(null, "", address);
});

// If the user limits a replay to the first letters, use that number in the button and the confirmation.
for (const form of document.querySelectorAll("[data-letter-count]")) {
  const { first, typed } = form.elements;
  const all = Number(form.dataset.letterCount);
  const updateLetterCount = () => {
    const number = first.value && first.validity.valid ? Math.min(first.valueAsNumber, all) : all;
    form.querySelector("[data-number]").textContent = number.toLocaleString("en");
    form.querySelector("[data-plural-suffix]").hidden = number === 1;
    if (!typed) return;
    typed.previousElementSibling.textContent = typed.pattern = typed.title = number;
    typed.disabled = typed.parentElement.hidden = number <= Number(form.dataset.confirmationThreshold);
  };
  first.addEventListener("input", updateLetterCount);
  updateLetterCount(); // The browser's Back button restores earlier input.
}

// Show a plot's values at the pointer. They are read back from the SVG paths.
const PATH_POINT_PATTERN = /(\d+) ([\d.]+)/g; // The x position, and the distance from the top.

document.addEventListener("pointermove", ({ target, clientX }) => {
  const plot = target.closest?.(".plot");
  if (!plot) return;
  const box = plot.getBoundingClientRect();
  const x = Math.floor(((clientX - box.left) / box.width) * plot.viewBox.baseVal.width);
  const values = [...plot.querySelectorAll("path:not(.grid)")].flatMap((line) => {
    const point = [...line.getAttribute("d").matchAll(PATH_POINT_PATTERN)].find(([, at]) => Number(at) === x);
    return point ? `${line.classList} ${((1 - point[2]) * plot.dataset.top).toLocaleString(undefined, { maximumFractionDigits: 1 })}` : [];
  });
  const ago = (plot.viewBox.baseVal.width - 1 - x) * plot.dataset.step;
  const time = new Date(Date.now() - ago * 1000).toISOString().slice(11, 16);
  plot.closest("figure").querySelector("[data-pointer-values]").textContent = values.length ? `${time} UTC: ${values.join(", ")}` : "";
});

for (const button of document.querySelectorAll("[data-copy]")) {
  button.addEventListener("click", async () => {
    const source = button.previousElementSibling;
    getSelection().selectAllChildren(source);
    if (navigator.clipboard) await navigator.clipboard.writeText(source.textContent);
    else document.execCommand("copy"); // Plain HTTP has no clipboard API.
    button.textContent = "Copied";
  });
}

// Close the menu at a click elsewhere, or at Escape.
const menu = document.querySelector("nav .more");
document.addEventListener("click", ({ target }) => menu?.contains(target) || menu?.removeAttribute("open"));
document.addEventListener("keydown", ({ key }) => key === "Escape" && menu?.removeAttribute("open"));

installFormHandlers();
installKeyboardShortcuts();
refreshPeriodically(document.getElementById("main"), showSelection);
const list = document.getElementById("events");
if (list) streamEvents(list, document.getElementById("events-state"));
