// The list of live events, newest first. The stream is closed while the page is hidden.
const MAX_EVENTS_SHOWN = 300;

export function streamEvents(list, statusLine) {
  let source = null;
  let missed = 0;
  const shownIds = new Set(); // After a reconnect, the server repeats the latest events.
  const open = () => {
    source = new EventSource(`events/stream${location.search}`);
    source.onopen = () => (statusLine.textContent = "Listening. The stream pauses while this page is hidden.");
    source.onerror = () => {
      const isRefused = source.readyState === EventSource.CLOSED;
      statusLine.textContent = isRefused ? "The stream was refused. Reload this page; you may have to log in." : "Cannot connect to the console. Retrying.";
    };
    source.onmessage = ({ data }) => {
      const update = JSON.parse(data);
      missed += update.missed;
      const newEvents = update.events.filter(({ message_id: id }) => !shownIds.has(id) && shownIds.add(id));
      list.prepend(...newEvents.reverse().map(renderEvent));
      while (list.children.length > MAX_EVENTS_SHOWN) list.lastChild.remove();
      statusLine.textContent = update.trouble ?? `Listening.${missed ? ` Events skipped because of the high rate: ${missed}.` : ""}`;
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
  cause.append(createElement("b", "type", event.type ?? "–"), ...event.summary.map(renderSummaryField));
  const version = event.headers["aggregate-version"];
  const facts = createElement("span", "facts", "");
  if (event.body?.timestamp) facts.append(new Date(event.body.timestamp).toLocaleString("sv", { timeZone: "UTC" }), " UTC ");
  if (id) {
    const link = createElement("a", "", version === undefined ? id : `${id} v${version}`);
    // Only a user who sees bodies may open an aggregate by its id.
    const query = event.body ? { type: event.headers["aggregate-type"] ?? "", id } : { command: event.headers["causation-id"] ?? "" };
    link.href = `aggregate?${new URLSearchParams(query)}`;
    facts.append(link);
  }
  item.append(cause, facts);
  return item;
}

// The server sends the values as text, because JSON.parse rounds integers above 2**53.
function renderSummaryField([name, text]) {
  const pair = createElement("span", "pair", "");
  pair.append(createElement("span", "sub", name), " ", createElement("code", "", text));
  return pair;
}

function createElement(tag, className, text) {
  return Object.assign(document.createElement(tag), { className, textContent: text });
}
