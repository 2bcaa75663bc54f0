// The list of live events, newest first. The stream is closed while the page is hidden.
const MAX_EVENTS_SHOWN = 300;
const COMMON_EVENT_FIELDS = ["event_id", "command_id", "timestamp"]; // Left out of the one-line summaries.

export function streamEvents(list, statusLine) {
  let source = null;
  let missed = 0;
  const shownIds = new Set(); // After a reconnect, the server repeats the latest events.
  const open = () => {
    source = new EventSource(`events/stream${location.search}`);
    source.onopen = () => (statusLine.textContent = "Listening; it pauses while this page is hidden.");
    source.onerror = () => {
      const isRefused = source.readyState === EventSource.CLOSED;
      statusLine.textContent = isRefused ? "You are logged out: load this page again." : "The console is away; it is tried again.";
    };
    source.onmessage = ({ data }) => {
      const update = JSON.parse(data);
      missed += update.missed;
      const newEvents = update.events.filter(({ message_id: id }) => !shownIds.has(id) && shownIds.add(id));
      list.prepend(...newEvents.reverse().map(renderEvent));
      while (list.children.length > MAX_EVENTS_SHOWN) list.lastChild.remove();
      statusLine.textContent = update.trouble ?? `Listening.${missed ? ` ${missed} more were too fast to be shown.` : ""}`;
    };
  };
  const close = () => {
    source?.close();
    source = null;
  };
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) close();
    else if (!source) open();
  });
  if (!document.hidden) open();
}

function renderEvent(event) {
  const item = document.createElement("li");
  item.className = "row";
  const cause = createElement("span", "cause", "");
  const id = event.headers["aggregate-id"];
  cause.append(createElement("b", "type", event.type ?? "–"), ...renderBodyFields(event.body, id));
  const version = event.headers["aggregate-version"];
  const facts = createElement("span", "facts", "");
  if (event.body?.timestamp) facts.append(new Date(event.body.timestamp).toLocaleString("sv", { timeZone: "UTC" }), " UTC ");
  if (id) {
    const link = createElement("a", "", `${id} v${version}`);
    link.href = `aggregate?${new URLSearchParams({ type: event.headers["aggregate-type"] ?? "", id })}`;
    facts.append(link);
  }
  item.append(cause, facts);
  return item;
}

function renderBodyFields(body, id) {
  if (body === null) return [];
  if (typeof body !== "object" || Array.isArray(body)) return [createElement("code", "pair", JSON.stringify(body))];
  const specificFields = Object.entries(body).filter(([name, value]) => !COMMON_EVENT_FIELDS.includes(name) && value !== id);
  return specificFields.map(([name, value]) => {
    const pair = createElement("span", "pair", "");
    pair.append(createElement("span", "sub", name), " ", createElement("code", "", typeof value === "string" ? value : JSON.stringify(value)));
    return pair;
  });
}

function createElement(tag, className, text) {
  return Object.assign(document.createElement(tag), { className, textContent: text });
}
