// Tells what has become of a command that a form has sent.
const OUTCOME_TIMEOUT_MILLISECONDS = 15_000;
const POLL_INTERVAL_MILLISECONDS = 300;

export function describeReply(reply) {
  if (reply.dropped) return `The dead letter was deleted, and nothing was sent. ${reply.dropped}`;
  return reply.fits ? "The body is valid." : reply.command_id ? "Sent. Waiting for the outcome…" : "Sent.";
}

export async function pollAndShowOutcome(result, id) {
  const commandUrl = `${document.querySelector(".find").action}?id=${id}`;
  const link = Object.assign(document.createElement("a"), { href: commandUrl, textContent: "Show the command" });
  result.append(" ", link);
  const deadline = Date.now() + OUTCOME_TIMEOUT_MILLISECONDS;
  let command = {};
  while (!describeOutcome(command) && Date.now() < deadline) {
    await new Promise((done) => setTimeout(done, POLL_INTERVAL_MILLISECONDS));
    const request = fetch(commandUrl, { headers: { accept: "application/json" } });
    command = await request.then((response) => response.json()).catch(() => ({})); // Try again until the deadline.
  }
  if (!result.contains(link)) return; // The form has been sent again.
  const text = describeOutcome(command);
  if (text && command.state !== "applied") result.className = "bad";
  result.replaceChildren(`${text ?? "Sent; there is no outcome yet."} `, link);
}

// Returns null while the command's first attempt has not ended.
function describeOutcome({ state, outcome, waiting, error, dead_letters: letters }) {
  if (state === "applied") return describeApplied(outcome);
  if (state === "rejected") return withReason("The command was rejected", outcome?.body?.reason);
  if (state === "failed") return withReason("The command failed", letters?.[0]?.reason || error || outcome?.body?.reason);
  return waiting?.has_failed ? withReason("The attempt failed and will be retried", waiting.error) : null;
}

function withReason(text, reason) {
  return reason ? `${text}: ${reason}` : `${text}.`;
}

function describeApplied(outcome) {
  if (!outcome) return "Applied.";
  if (outcome.type === "CommandAccepted") return "Applied: there was nothing to change, or to publish.";
  const version = outcome.headers["aggregate-version"];
  return version === undefined ? `Applied: ${outcome.type}.` : `Applied: ${outcome.type}, version ${version}.`;
}
