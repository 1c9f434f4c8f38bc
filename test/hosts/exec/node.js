/**
 * A node for tests. Its first argument says how it behaves, or misbehaves. It is JavaScript, because a node that is killed
 * saves no compile cache, and would load the TypeScript parser at each start.
 */
import { spawn } from "node:child_process";
import { closeSync, existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";

const [mode, detail] = process.argv.slice(2);
const data = mode === "durable" && existsSync("data.json") ? JSON.parse(readFileSync("data.json", "utf8")) : {};
let me = "";
let requests = 0;
/** A late node refuses writes until this time, as if it waited for an election. */
let writableAt;
/** After a restart, a node that rejoins refuses this many reads, as if it caught up, and then finds no key. */
let refusals = mode === "rejoins" && existsSync("debug.log") ? Number(detail) : null;

const send = (dest, body, src = me) => process.stdout.write(`${JSON.stringify({ src, dest, body })}\n`);
const reply = ({ src, body }, answer) => send(src, { ...answer, in_reply_to: body.msg_id });

/** This holds the value that each key's latest write has replaced, if that was a cas. */
const swapped = {};

const matches = (key, from) => {
  if (mode === "cas-never") return false;
  if (mode === "cas-spurious" && from % 4 === 0) return false;
  return data[key] === from || mode === "cas-always" || (mode === "cas-twice" && swapped[key] === from);
};

const apply = ({ type, key, value, from, to }) => {
  if (type === "cas" && mode === "cas-unsupported") return { type: "error", code: 10 };
  if (type !== "write" && !(key in data)) return { type: "error", code: 20 };
  if (type === "read") return { type: "read_ok", value: data[key] };
  if (type === "cas" && !matches(key, from)) return { type: "error", code: 22 };
  swapped[key] = from;
  data[key] = value ?? to;
  if (mode === "durable") {
    writeFileSync("next.json", JSON.stringify(data));
    renameSync("next.json", "data.json");
  }
  return { type: `${type}_ok` };
};

/** Sends messages of about 100 bytes, and batches its output. test/benchmarks/README.md uses this. */
let batch = "";
const bounce = (dest, count) => {
  if (batch === "") setImmediate(() => (process.stdout.write(batch), (batch = "")));
  batch += `{"src":"${me}","dest":"${dest}","body":{"type":"ball","padding":"${"x".repeat(40)}"}}\n`.repeat(count);
};

const misbehaviours = {
  strays: () => send("n9", { type: "hello" }),
  exits: () => process.exit(7),
  rambles: () => process.stdout.write("x".repeat(17 * 2 ** 20)),
  poses: () => send("n0", { type: "noise" }, "node-1"),
  closes: () => (closeSync(1), Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)),
  confuses: (request) => reply(request, { type: "pong" }),
};

const onRequest = (request) => {
  const { src, body } = request;
  if (me === "n1" && ++requests === 5 && mode in misbehaviours) return misbehaviours[mode](request);
  if (mode === "refuses" && body.type !== "read") return reply(request, { type: "error", code: 10 });
  if (mode === "late" && body.type !== "read" && performance.now() < (writableAt ??= performance.now() + 1500))
    return reply(request, { type: "error", code: 14 });
  if (refusals !== null && body.type === "read")
    return reply(request, { type: "error", code: refusals-- > 0 ? 11 : 20 });
  if (mode === "proxy" || mode === "rejoins")
    return send(mode === "proxy" ? detail : "lin-kv", { ...body, msg_id: `${src} ${body.msg_id}` });
  // A request goes around all three nodes before n0 executes it.
  if (mode === "unanimous" && (body.hops ?? 0) < 3)
    return send(`n${(Number(me[1]) + 1) % 3}`, { ...body, hops: (body.hops ?? 0) + 1 }, src);
  if (me !== "n0" && !(mode === "stale" && body.type === "read")) return send("n0", body, src);
  const answer = apply(body);
  const errs = mode === "errs" && body.type !== "read" && body.msg_id % 2 === 0;
  reply(request, errs ? { type: "error", code: Number(detail) } : answer);
};

if (mode === "lingers") {
  const child = spawn("sleep", ["600"], { stdio: "ignore" });
  writeFileSync(`${detail}/${process.pid}`, "");
  writeFileSync(`${detail}/${child.pid}`, "");
}
if (mode === "logs" || mode === "rejoins") writeFileSync("debug.log", "");
setInterval(() => {}, 1000); // The node must not end with its input.

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line);
  const { type, node_id: id, in_reply_to: call } = message.body;
  if (type === "init") {
    console.error(`${(me = id)} has started${Object.keys(data).length > 0 ? " with data" : ""}`);
    if (mode === "proxy") {
      // This node begins with a byte order mark, and needs the service before it is ready.
      process.stdout.write("\uFEFF");
      send(detail, { type: "read", key: 0, msg_id: "init" });
    } else reply(message, { type: "init_ok" });
    if (mode === "bounces") bounce(id === "n0" ? "n1" : "n0", Number(detail));
  } else if (type === "ball") bounce(message.src, 1);
  else if (call === "init") send("c0", { type: "init_ok", in_reply_to: 1 });
  else if (call !== undefined) send(call.split(" ")[0], { ...message.body, in_reply_to: Number(call.split(" ")[1]) });
  else onRequest(message);
}
