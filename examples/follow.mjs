// Keeps a table of a component's aggregates: the id, the version and the state of each.
//
//     npm install amqplib
//     node follow.mjs            # or with the name of another aggregate than `entity`
//
// AMQP_URL and COMPONENT_NAME say where the component is. The table is in a file in this folder: if
// your program has a database, keep it there. It becomes complete again whatever stops this
// program, the broker or the component.
// The ids of aggregates may be UUIDs, integers or texts.

import { randomUUID } from "node:crypto";
import fs from "node:fs";
import amqp from "amqplib";

const BROKER = process.env.AMQP_URL ?? "amqp://guest:guest@127.0.0.1:5672/%2F";
const USER = decodeURIComponent(new URL(BROKER).username) || "guest";
const COMPONENT = process.env.COMPONENT_NAME ?? "component";
const AGGREGATE = process.argv[2] ?? "entity";
const FILE = `${COMPONENT}.${AGGREGATE}.jsonl`;
const GAP = 5_000; // milliseconds until we ask for a missing event
const PATIENCE = 30_000; // until we ask again
const WEEK = 7 * 24 * 3600 * 1000; // until the broker deletes a queue that nobody uses

const aggregates = new Map(); // by id, as text: the version, the state, and early events
const gaps = new Map(); // by id: since when there are such events
const changes = new Map(); // aggregates that are not saved yet
let lines = Infinity; // of the file; above 10,000, we write a new one
// The queue has a name of its own: of two programs on one queue, each would miss events.
let queue = { name: `${USER}.${COMPONENT}.${AGGREGATE}.${randomUUID()}` };

// Returns the state after an event, null after a removal. Write here what your events mean.
function changed(state, type, fields) {
  return { ...state, ...fields };
}

// Parses a body. An integer that a Number would round, such as a large id, becomes text.
function parse(content) {
  const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
  const isLargeInteger = (token) => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));
  const quoteIfLarge = (token) => (isLargeInteger(token) ? `"${token}"` : token);
  return JSON.parse(content.toString().replace(stringOrNumber, quoteIfLarge));
}

// Each line of the file is a transaction. The last one does not count if it was cut off.
function load() {
  const lines = fs.existsSync(FILE) ? fs.readFileSync(FILE, "utf8").split("\n") : [];
  for (const line of lines.slice(0, -1)) {
    const transaction = JSON.parse(line);
    queue = transaction.queue;
    transaction.aggregates.forEach(([id, row]) => set(id, row));
  }
  commit();
}

function commit() {
  const isNew = lines > 10_000;
  const line = JSON.stringify({ queue, aggregates: [...(isNew ? aggregates : changes)] });
  const options = { flag: isNew ? "w" : "a", flush: true };
  fs.writeFileSync(isNew ? `${FILE}.new` : FILE, `${line}\n`, options);
  if (isNew) fs.renameSync(`${FILE}.new`, FILE);
  lines = isNew ? 1 : lines + 1;
  changes.clear();
}

function set(id, row) {
  aggregates.set(id, row);
  changes.set(id, row);
  if (!Object.keys(row.early).length) gaps.delete(id);
  else if (!gaps.has(id)) gaps.set(id, Date.now());
}

// Takes an event or a snapshot: each version once, and none before the one below it.
function take(type, headers, { event_id, command_id, timestamp, id: _, version: __, ...fields }) {
  const [id, version] = [headers["aggregate-id"], headers["aggregate-version"]];
  const row = aggregates.get(id) ?? { version: 0, state: null, early: {} };
  const isSnapshot = type === `${AGGREGATE}.Snapshot`;
  if (version < row.version || (version === row.version && !isSnapshot)) return; // a repeat
  delete fields[`${AGGREGATE}_id`];
  if (isSnapshot) {
    row.version = version; // also that of a removed one: it stops late events
    row.state = headers["aggregate-removed"] ? null : fields;
  } else row.early[version] = { type, fields };
  for (let event; (event = row.early[row.version + 1]); row.version += 1) {
    row.state = changed(row.state, event.type, event.fields);
  }
  for (const early in row.early) if (early <= row.version) delete row.early[early];
  set(id, row);
  console.log(id, row.version, JSON.stringify(row.state));
}

// Takes messages on one connection, until it is closed.
async function follow() {
  const connection = await amqp.connect(BROKER);
  connection.on("error", () => {}); // the channel is closed, too
  const channel = await connection.createChannel();
  let last; // the last message that is not acknowledged
  let isAnswered = false; // whether we know what became of the snapshot
  let askAt = 0;
  let timer;

  function receive(message) {
    last = message;
    const [{ type, headers }, body] = [message.properties, parse(message.content)];
    if (type === `${AGGREGATE}.Snapshot`) askAt = Date.now() + PATIENCE;
    if (headers["aggregate-type"] === AGGREGATE) return take(type, headers, body);
    if (body.command_id !== queue.snapshot) return; // about somebody else's command
    isAnswered = true;
    if (type === "SnapshotSent") queue.isComplete = true; // the last message of it
    if (body.skipped?.[AGGREGATE]) console.error("The snapshot lacks some:", body.skipped_ids);
    if (!body.code) return;
    const advice = `Ask the component's owner for SendSnapshot=${USER} in ALLOWED_SENDERS.`;
    console.error("There is no snapshot.", body.reason, body.code === "not-allowed" ? advice : "");
  }

  // Saves what has come, then acknowledges it. Asks for what is missing.
  function tick() {
    if (last) {
      commit();
      channel.ack(last, true);
      last = undefined;
    }
    const [since = Infinity] = gaps.values(); // the oldest
    if ((!queue.isComplete || since < Date.now() - GAP) && askAt < Date.now()) ask();
  }

  // Asks for a snapshot: the present state of each aggregate comes to our queue.
  function ask() {
    askAt = Date.now() + PATIENCE;
    if (queue.isComplete || isAnswered || !queue.snapshot) { // else we repeat the command
      queue = { name: queue.name, snapshot: randomUUID() };
      isAnswered = false;
      commit();
    }
    const command = { command_id: queue.snapshot, aggregates: [AGGREGATE] };
    // The broker checks `userId`, and the component whether this user may ask.
    const properties = { type: "SendSnapshot", replyTo: queue.name, userId: USER };
    channel.publish("", `${COMPONENT}.commands`, Buffer.from(JSON.stringify(command)), properties);
  }

  try {
    channel.on("error", (error) => {
      if (error.code !== 404) return console.error(error.message);
      queue = { name: queue.name }; // it is not there
      commit();
    });
    await channel.prefetch(1000);
    // Events begin when a queue is bound, so a new one needs a snapshot. Once we have asked,
    // `checkQueue` declares nothing, but fails if the queue was deleted: then we begin again.
    const options = { durable: true, arguments: { "x-queue-type": "quorum", "x-expires": WEEK } };
    if (queue.snapshot) await channel.checkQueue(queue.name);
    else await channel.assertQueue(queue.name, options);
    await channel.bindQueue(queue.name, `${COMPONENT}.events`, "#");
    timer = setInterval(tick, 100);
    await new Promise((resolve, reject) => {
      channel.on("close", resolve);
      const consume = (message) => (message ? receive(message) : resolve()); // null: it was deleted
      channel.consume(queue.name, consume).catch(reject);
    });
  } finally {
    clearInterval(timer);
    await connection.close().catch(() => {});
  }
}

load();
for (;;) {
  await follow().catch((error) => console.error(error.message));
  console.error("Again in a second");
  await new Promise((resolve) => setTimeout(resolve, 1000));
}
