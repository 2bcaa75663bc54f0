// Posts forms with fetch, so that an error appears beside its field and the input is kept.
import { describeReply, pollAndShowOutcome } from "./outcome.js";

const NO_ANSWER = "The console did not answer, so this may or may not have been done. If you repeat it unchanged, it is not done twice.";

export function installFormHandlers() {
  document.addEventListener("submit", (event) => {
    const [form, button] = [event.target, event.submitter];
    if ((button?.getAttribute("formmethod") ?? form.getAttribute("method")) !== "post") return;
    event.preventDefault();
    if (!form.ariaBusy && !form.hasAttribute("data-sent")) submit(form, button);
  });
  // A form that was sent is a new one as soon as the user changes it.
  document.addEventListener("input", ({ target: { form } }) => {
    if (!form?.hasAttribute("data-sent") || form.closest("[data-single-action]")) return;
    form.removeAttribute("data-sent");
    form.elements.form_id.value = crypto.getRandomValues(new Uint32Array(4)).join("");
    setBusy(form, false);
  });
  // After the Back button, a browser may show the page with its disabled forms again.
  addEventListener("pageshow", ({ persisted }) => persisted && location.reload());
}

async function submit(form, button) {
  const action = button?.getAttribute("formaction") ?? form.getAttribute("action");
  const body = new URLSearchParams(new FormData(form, button));
  const focused = document.activeElement;
  setBusy(form, true);
  const post = "json" in form.dataset ? postAndShowResult : postAndFollow;
  const isDone = await post(form, action, body, button);
  if (isDone) return;
  setBusy(form, false);
  if (document.activeElement === document.body) focused.focus(); // A disabled button has lost the focus.
}

function setBusy(form, isBusy) {
  form.ariaBusy = isBusy ? "true" : null;
  for (const button of form.querySelectorAll("button:not([hidden])")) button.disabled = isBusy;
}

// Goes to the page that the answer names, and returns true. Or shows the error.
async function postAndFollow(form, action, body, button) {
  form.querySelector(".wrong")?.remove();
  let text = NO_ANSWER;
  let field = "";
  try {
    const response = await fetch(action, { method: "POST", body, headers: { accept: "text/html" } });
    if (response.redirected) {
      location.assign(response.url);
      return true;
    }
    const error = new DOMParser().parseFromString(await response.text(), "text/html").querySelector(".error");
    field = error?.dataset.field ?? "";
    if (error) text = field ? error.textContent.replace(`${field}: `, "") : error.textContent;
    else if (response.status === 401) text = "You are logged out. Log in using another tab, then try again.";
    else if (response.status < 500) text = `The console returned HTTP status ${response.status}.`;
  } catch (error) {
    if (!(error instanceof TypeError)) throw error; // That is the error of the network.
  }
  const note = Object.assign(document.createElement("span"), { className: "wrong", role: "alert", textContent: text });
  note.setAttribute("data-keep", "");
  form.toggleAttribute("data-keep", text === NO_ANSWER); // A refresh would give the form a new id.
  (form.querySelector(`[name="${CSS.escape(field)}"]:not([type=hidden])`) ?? button ?? form.lastElementChild).after(note);
  return false;
}

// Shows the result of checking or sending a command beside the editor. Returns whether it was sent.
async function postAndShowResult(form, action, body) {
  const result = form.querySelector("[data-result]");
  const request = fetch(action, { method: "POST", body, headers: { accept: "application/json" } });
  const reply = await request.then((response) => response.json()).catch(() => ({ error: NO_ANSWER }));
  result.className = reply.error ? "bad" : "good";
  result.textContent = reply.error ?? describeReply(reply);
  showFieldErrors(form, reply.errors ?? {});
  for (const [language, code] of Object.entries(reply.programs ?? {})) {
    document.querySelector(`[data-program="${language}"]`).textContent = code;
  }
  if (reply.error || reply.fits) return false;
  form.setAttribute("data-sent", "");
  form.ariaBusy = null; // The buttons stay disabled, but screen readers must announce the outcome.
  for (const button of form.closest("[data-single-action]")?.querySelectorAll("button") ?? []) button.disabled = true;
  if (reply.command_id) pollAndShowOutcome(result, reply.command_id);
  else if (!reply.dropped) location.assign(`../operations/${reply.operation}`); // That page follows an event or a publication.
  return true;
}

// The key of an error is a path, such as `lines.0.quantity`, which begins with the name of its field.
function showFieldErrors(form, errors) {
  for (const element of form.querySelectorAll("[data-error]")) {
    const name = element.dataset.error;
    const own = Object.entries(errors).filter(([path]) => `${path}.`.startsWith(`${name}.`));
    element.textContent = own.map(([path, texts]) => (path === name ? "" : `${path}: `) + texts.join(" ")).join(" ");
  }
}
