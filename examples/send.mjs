// Sends commands to a component. None is lost or overtaken if this program or the broker stops.
//
//     npm install amqplib
//     node send.mjs red green    # creates two entities with these values
//     node send.mjs              # sends what an earlier run has left
//
// AMQP_URL and COMPONENT_NAME say where the component is. The commands wait in an outbox. It is in
// the same file as the program's own data, so that a change and its commands are stored together.
// If your program has a database, make the outbox a table of it.
// The ids of aggregates may be UUIDs, integers or texts.

import { randomUUID } from "node:crypto";
import fs from "node:fs";
import amqp from "amqplib";

const URL = process.env.AMQP_URL ?? "amqp://guest:guest@127.0.0.1:5672/%2F";
const COMPONENT = process.env.COMPONENT_NAME ?? "component";
const QUEUE = `${COMPONENT}.commands`;
const FILE = `${COMPONENT}.outbox.jsonl`;
const AT_ONCE = 100; // commands that are sent before the broker has confirmed them

const entities = new Map(); // the program's own data: the value of each entity
const outbox = new Map(); // commands by their ids, the oldest first

// Each line of the file is a transaction. The last one does not count if it was cut off.
function load() {
  const lines = fs.existsSync(FILE) ? fs.readFileSync(FILE, "utf8").split("\n") : [];
  for (const line of lines.slice(0, -1)) apply(JSON.parse(line));
  const all = { entities: [...entities], commands: [...outbox.values()] }; // without what was sent
  fs.writeFileSync(`${FILE}.new`, `${JSON.stringify(all)}\n`, { flush: true });
  fs.renameSync(`${FILE}.new`, FILE);
}

function commit(transaction) {
  fs.appendFileSync(FILE, `${JSON.stringify(transaction)}\n`, { flush: true });
  apply(transaction);
}

function apply({ entities: changed = [], commands = [], confirmed = [] }) {
  for (const [id, value] of changed) entities.set(id, value);
  for (const command of commands) outbox.set(command.id, command);
  for (const id of confirmed) outbox.delete(id);
}

function add(value) {
  const id = randomUUID();
  const commands = [command("entity.Create", id), command("entity.UpdateValue", id, { value })];
  commit({ entities: [[id, value]], commands });
}

// A command that is sent twice takes effect once, because its id stays the same. The component
// knows an id for 30 days, unless its owner has set another INBOX_RETENTION_DAYS.
//
// Pass an integer id as a BigInt, such as 7n: a Number is rounded above 2**53. JSON.stringify
// refuses a BigInt, so the body is put together here, and stays text from then on.
function command(type, entityId, fields) {
  const id = randomUUID();
  const entityJson = typeof entityId === "bigint" ? String(entityId) : JSON.stringify(entityId);
  const otherMembers = JSON.stringify({ command_id: id, ...fields }).slice(1, -1);
  const body = `{"entity_id":${entityJson},${otherMembers}}`;
  return { id, type, entity: String(entityId), body };
}

// Returns the oldest command of each entity: if the broker refuses one, none overtakes it.
function next() {
  const commands = new Map();
  for (const command of outbox.values()) {
    if (commands.size === AT_ONCE) break;
    if (!commands.has(command.entity)) commands.set(command.entity, command);
  }
  return [...commands.values()];
}

// Sends what the outbox holds on one connection, until it is empty or something fails.
async function publish() {
  const connection = await amqp.connect(URL);
  connection.on("error", () => {}); // what we wait for fails, too
  try {
    const channel = await connection.createConfirmChannel();
    let returned = false;
    channel.on("return", () => (returned = true)); // a confirm follows all the same
    channel.on("error", (error) => console.error(error.message));
    while (outbox.size) {
      const commands = next();
      for (const { id, type, body } of commands) {
        const properties = { type, messageId: id, mandatory: true };
        channel.publish("", QUEUE, Buffer.from(body), properties);
      }
      await channel.waitForConfirms();
      if (returned) throw new Error(`there is no queue ${QUEUE}`);
      commit({ confirmed: commands.map(({ id }) => id) });
    }
  } finally {
    await connection.close().catch(() => {});
  }
}

load();
process.argv.slice(2).forEach(add);
while (outbox.size) {
  try {
    await publish();
  } catch (error) {
    console.error(`Again in a second: ${error.message}`);
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}
