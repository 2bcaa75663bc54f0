// Refreshes the page at the interval in seconds that `data-refresh` gives, while it is visible.
import { updateElement } from "./update.js";

const FETCH_TIMEOUT_MILLISECONDS = 10_000;

export async function refreshPeriodically(main, afterRefresh) {
  let lastResponseAt = new Date();
  while (main.dataset.refresh) {
    await sleepOrWakeOnVisibility(main.dataset.refresh);
    if (document.hidden) continue;
    const { fresh, problem } = await fetchPage();
    if (fresh) {
      const focused = document.activeElement;
      updateElement(main, fresh);
      // An element that has moved has lost the focus.
      if (focused !== document.activeElement) focused.focus({ preventScroll: true });
      afterRefresh();
      lastResponseAt = new Date();
    } else {
      const time = lastResponseAt.toISOString().slice(11, 19);
      showAsStale(main, problem ?? `No response since ${time} UTC.`);
    }
  }
}

// Returns the page's `main` as `fresh`, or else the `problem` if the console has named one.
async function fetchPage() {
  let response, page;
  try {
    const signal = AbortSignal.timeout(FETCH_TIMEOUT_MILLISECONDS);
    response = await fetch(location.href, { headers: { accept: "text/html" }, signal });
    page = new DOMParser().parseFromString(await response.text(), "text/html");
  } catch {
    return {};
  }
  if (response.redirected) {
    if (!hasUnsavedInput()) location.reload(); // This leads to the login page.
    return { problem: "You are logged out. Log in using another tab." };
  }
  return response.ok ? { fresh: page.getElementById("main") } : { problem: page.querySelector(".error")?.textContent };
}

function hasUnsavedInput() {
  return [...document.querySelectorAll("input:not([type=checkbox]), textarea")].some((field) => field.value !== field.defaultValue);
}

function showAsStale(main, problem) {
  main.classList.add("stale");
  const note = main.querySelector(":scope > .note");
  const text = `${problem} The data below is out of date.`;
  if (note.textContent !== text) note.textContent = text; // Screen readers would announce it again.
}

// Ends early when the user returns to the page.
function sleepOrWakeOnVisibility(seconds) {
  const { promise, resolve } = Promise.withResolvers();
  setTimeout(resolve, seconds * 1000);
  document.addEventListener("visibilitychange", resolve);
  return promise.finally(() => document.removeEventListener("visibilitychange", resolve));
}
