// Progressive enhancements for the console. Every page also works without JavaScript.
import { streamEvents } from "./events.js";
import { installKeyboardShortcuts } from "./keys.js";
import { refreshPeriodically } from "./live.js";

document.querySelectorAll("[data-live]").forEach((section) => refreshPeriodically(section));

// Show the number of selected rows in the buttons that act on them.
document.addEventListener("change", ({ target }) => {
  const form = target.closest("[data-choice]");
  const count = form?.querySelectorAll(":checked").length;
  for (const part of form?.querySelectorAll("[data-chosen]") ?? []) {
    part.hidden = count === 0;
    if (!part.matches("button")) continue;
    part.dataset.text ??= part.textContent;
    part.textContent = part.dataset.text.replace(/chosen|selected/, `${count} selected`);
  }
  const notice = form?.querySelector("[data-planned-notice]");
  if (!notice) return;
  const plannedCount = form.querySelectorAll("[data-planned]:checked").length;
  notice.hidden = plannedCount === 0;
  notice.lastElementChild.textContent = plannedCount;
});

// Submit forms with fetch, so that an error appears beside its field and the input is kept.
document.addEventListener("submit", async (event) => {
  const [form, button] = [event.target, event.submitter];
  if (form.getAttribute("method") !== "post" || "json" in form.dataset) return;
  event.preventDefault();
  form.closest("[data-live]")?.setAttribute("data-edited", "");
  form.querySelector(".wrong")?.remove();
  const body = new URLSearchParams(new FormData(form, button));
  if (button) button.disabled = true; // A second click would repeat the action.
  const note = Object.assign(document.createElement("span"), { className: "wrong", role: "alert" });
  let field = "";
  try {
    const action = button?.getAttribute("formaction") ?? form.getAttribute("action");
    const response = await fetch(action, { method: "POST", body, headers: { accept: "text/html" } });
    if (response.ok) return location.assign(response.url);
    const error = new DOMParser().parseFromString(await response.text(), "text/html").querySelector(".error");
    field = error?.dataset.field;
    note.textContent = (field ? error.textContent.replace(`${field}: `, "") : error?.textContent) ?? (response.status === 401 ? "You are logged out. Log in using another tab, then try again." : `The console returned HTTP status ${response.status}.`);
  } catch {
    note.textContent = "Cannot connect to the console.";
  }
  if (button) button.disabled = false;
  (form.querySelector(`[name="${field}"]:not([type=hidden])`) ?? button ?? form.lastElementChild).after(note);
});

// If the user limits a replay to the first letters, use that number in the button and the confirmation.
for (const form of document.querySelectorAll("[data-letter-count]")) {
  const { first, typed } = form.elements;
  const all = Number(form.dataset.letterCount);
  const updateLetterCount = () => {
    const number = Math.min(Number(first.value) || all, all);
    form.querySelector("[data-number]").textContent = number.toLocaleString("en");
    form.querySelector("[data-plural-suffix]").hidden = number === 1;
    if (!typed) return;
    typed.previousElementSibling.textContent = typed.pattern = typed.title = number;
    typed.disabled = typed.parentElement.hidden = number <= Number(form.dataset.confirmationThreshold);
  };
  first.addEventListener("input", updateLetterCount);
  updateLetterCount(); // The browser's Back button restores earlier input.
}

// Show the result of checking or sending a command beside the editor, and keep the input.
for (const form of document.querySelectorAll("[data-json]")) {
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    const result = form.querySelector("[data-result]");
    const errors = form.querySelectorAll("[data-error]");
    const body = new URLSearchParams(new FormData(form, event.submitter));
    const headers = { accept: "application/json" };
    try {
      const response = await fetch(form.action, { method: "POST", body, headers });
      const reply = await response.json();
      result.className = response.ok ? "good" : "bad";
      result.textContent = response.ok ? describeSuccess(reply) : reply.error;
      for (const error of errors) error.textContent = reply.errors?.[error.dataset.error]?.join(" ") ?? "";
      for (const [language, code] of Object.entries(reply.programs ?? {})) {
        document.querySelector(`[data-program="${language}"]`).textContent = code;
      }
      if (response.ok && !reply.fits) {
        (form.closest("[data-single-action]") ?? form).querySelectorAll("button").forEach((b) => (b.disabled = true));
        if (reply.command_id) await pollAndShowOutcome(result, reply.command_id);
      }
    } catch {
      result.className = "bad";
      result.textContent = "Cannot connect to the console.";
    }
  });
  form.addEventListener("input", () => form.querySelectorAll("button").forEach((b) => (b.disabled = false)));
}
function describeSuccess(reply) {
  if (reply.dropped) return `The dead letter was deleted, and nothing was sent. ${reply.dropped}`;
  return reply.fits ? "The body is valid." : reply.command_id ? "Sent. Waiting for the outcome…" : "Sent.";
}

function describeApplied(outcome) {
  if (!outcome) return "Applied.";
  if (outcome.type === "CommandAccepted") return "Applied: there was nothing to change, or to publish.";
  const version = outcome.headers["aggregate-version"];
  return version === undefined ? `Applied: ${outcome.type}.` : `Applied: ${outcome.type}, version ${version}.`;
}

const OUTCOME_TIMEOUT_MILLISECONDS = 15_000;
async function pollAndShowOutcome(result, id) {
  const commandUrl = document.querySelector(".find").action + `?id=${id}`;
  let text = "Sent; there is no outcome yet.";
  for (const deadline = Date.now() + OUTCOME_TIMEOUT_MILLISECONDS; Date.now() < deadline; ) {
    const { state, outcome, waiting } = await (await fetch(commandUrl, { headers: { accept: "application/json" } })).json();
    const reason = waiting?.error ?? outcome?.body?.reason ?? "";
    if (state === "applied") text = describeApplied(outcome);
    else if (state === "rejected" || state === "failed") text = `The command ${state === "failed" ? "failed" : "was rejected"}: ${reason}`;
    else if (waiting?.error) text = `The attempt failed and will be retried: ${reason}`;
    else {
      await new Promise((done) => setTimeout(done, 300));
      continue;
    }
    result.className = state === "applied" ? "good" : "bad";
    break;
  }
  const link = Object.assign(document.createElement("a"), { href: commandUrl, textContent: "Show the command" });
  result.replaceChildren(`${text} `, link);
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

installKeyboardShortcuts();
const list = document.getElementById("events");
if (list) streamEvents(list, document.getElementById("events-state"));
