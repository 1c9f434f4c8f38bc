/** Selects the messages around a violation of linearizability, and turns them into the events of a space-time diagram. */
import type { WitnessView } from "../../check/linearizability/witness-view.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import type { FaultEvent } from "../../cluster/faults/bands.ts";
import type { Lane, TracedRun, TraceEvent } from "../sim/trace.ts";
import { messageOf, type Body } from "./message.ts";
import type { LoggedMessage, MessageLog } from "./message-log.ts";
import { nodeName } from "./node.ts";

/** The diagram has at most this many operations on the key, and this many other messages. */
const [maxCalls, maxMessages] = [16, 200];
/** It chooses them from at most this many, and begins with the last few operations that still fit into an order. */
const [maxRead, stepsShown] = [200_000, 3];

type Parsed = LoggedMessage & { readonly body: Body };
type Timed = { readonly event: TraceEvent } | { readonly at: Micros; readonly lane: Lane; readonly sent: TraceEvent };

/** The log cuts long lines short. */
const bodyOf = (line: string): Body => {
  try {
    return messageOf(line).body;
  } catch {
    return { type: /"type":\s*"([^"]*)"/.exec(line)?.[1], beginning: line };
  }
};

const parsed = (message: LoggedMessage): Parsed => ({ ...message, body: bodyOf(message.line) });

const isClient = ({ name }: LoggedMessage["from"]): boolean => /^c\d/.test(name);

const fieldsOf = (body: Body): string =>
  Object.entries(body)
    .filter(([name]) => name !== "type" && name !== "msg_id" && name !== "in_reply_to")
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(" ");

/** Returns the calls on the keys from the time `since` on, their replies, and messages between nodes. */
const selected = (logged: readonly LoggedMessage[], since: Micros, keys: readonly string[]): Parsed[] => {
  const all = logged.filter(({ sentAt }) => sentAt >= since);
  const onKey = new RegExp(`"key":(${keys.join("|")}),`);
  const calls = all
    .filter(({ from, line }) => isClient(from) && onKey.test(line))
    .slice(-maxCalls)
    .map(parsed);
  const replies = all
    .filter(({ to }) => calls.some(({ from }) => from.name === to.name))
    .map(parsed)
    .filter(({ to, body }) =>
      calls.some((call) => call.from.name === to.name && call.body["msg_id"] === body["in_reply_to"]),
    );
  const values = calls.flatMap(
    ({ body }) => /^\d+/.exec(JSON.stringify(body["value"] ?? body["to"] ?? "").replace('"', "")) ?? [],
  );
  const between = logged.filter(({ from, to }) => !isClient(from) && !isClient(to));
  const recent = between.filter(({ sentAt }) => sentAt >= (calls[0]?.sentAt ?? since));
  const shown = recent.length <= maxMessages / 2 ? recent : exchangesOf(recent, values);
  return [...calls, ...replies, ...[...new Set([...lastOfEachType(between), ...shown])].map(parsed)];
};

const linkOf = ({ from, to }: Pick<LoggedMessage, "from" | "to">): string => `${from.name} ${to.name}`;

/** Returns the first message with each value that a link has carried or lost, and the answers to those. */
const exchangesOf = (messages: readonly LoggedMessage[], values: readonly string[]): LoggedMessage[] => {
  const byLink = Map.groupBy(messages, linkOf);
  const firsts = values.flatMap((value) => {
    const carriers = messages.filter(({ line }) => line.includes(value));
    return [...Map.groupBy(carriers, (each) => `${linkOf(each)} ${each.hasArrived}`).values()].map(([first]) => first!);
  });
  return [...new Set(firsts)].slice(-maxMessages / 4).flatMap((message) => {
    const { from, to, at, line, hasArrived } = message;
    const back = hasArrived ? (byLink.get(linkOf({ from: to, to: from })) ?? []) : [];
    const later = back.filter(({ sentAt }) => sentAt >= at).slice(0, maxMessages);
    const id = bodyOf(line)["msg_id"];
    // Nodes need not number the messages between them.
    const answer = later.find((each) => id !== undefined && bodyOf(each.line)["in_reply_to"] === id) ?? later[0];
    return answer === undefined ? [message] : [message, answer];
  });
};

/** Returns the last message of each type on each link. Rare types have priority, so the last election shows however long ago it was. */
const lastOfEachType = (messages: readonly LoggedMessage[]): LoggedMessage[] =>
  [...Map.groupBy(messages, ({ line }) => bodyOf(line)["type"]).values()]
    .sort((a, b) => a.length - b.length)
    .flatMap((ofType) => [...Map.groupBy(ofType, linkOf).values()].map((ofLink) => ofLink.at(-1)!))
    .slice(0, maxMessages / 2);

/** Returns when the violation became visible. */
export const failedAt = ({ cannotFollow: [culprit] }: WitnessView): Micros =>
  (culprit!.returnedAt ?? culprit!.calledAt!) / 1000;

/** `faults` count from the same moment as the log. Returns null if the log does not have that time. */
export const diagramOf = (
  log: MessageLog,
  witness: WitnessView,
  replicas: number,
  faults: readonly FaultEvent[],
): TracedRun | null => {
  const culprit = witness.cannotFollow[0]!;
  const from = Math.min(...[culprit, ...witness.steps.slice(-stepsShown)].map(({ calledAt }) => calledAt! / 1000));
  const until = failedAt(witness);
  const messages = selected(log.between(0, until, maxRead), from, witness.keys);
  if (messages.every(({ sentAt }) => sentAt < from)) return null;

  // The diagram draws the lane `replicas + c` at the site `c % replicas`.
  const names: string[] = [];
  const laneOf = ({ name, site }: LoggedMessage["from"]): Lane => {
    if (name === nodeName(site)) return site;
    let index = site;
    while (names[index] !== undefined && names[index] !== name) index += replicas;
    names[index] = name;
    return replicas + index;
  };
  const timed: Timed[] = [
    ...history(
      faults.filter(({ at }) => at <= until),
      replicas,
    ),
  ].map((event) => ({ event }));
  let culpritLane = 0;
  for (const { from: sender, to: receiver, body, sentAt, at, hasArrived } of messages.sort(
    (a, b) => a.sentAt - b.sentAt,
  )) {
    const [lane, to, type, fields] = [
      laneOf(sender),
      laneOf(receiver),
      typeof body["type"] === "string" ? body["type"] : "message",
      fieldsOf(body),
    ];
    const sent: TraceEvent = { at: sentAt, lane, type: "sent", to, due: at, name: type, content: fields };
    if (isClient(sender))
      timed.push({
        event: {
          at: sentAt,
          lane,
          type: "called",
          request: sender.name,
          operation: `${type} ${fields.replace(/^key=\d+ ?|value=/g, "")}`,
        },
      });
    timed.push({ event: sent });
    if (!hasArrived || at > until) continue;
    timed.push({ at, lane: to, sent });
    if (!isClient(receiver)) continue;
    timed.push({
      event: {
        at,
        lane: to,
        type: "returned",
        result: type === "read_ok" ? JSON.stringify(body["value"]) : `${type} ${fields}`,
      },
    });
    if (at === until) culpritLane = to;
  }
  timed.push({
    event: { at: until, lane: culpritLane, type: "violated", check: "linearizable", detail: culprit.text },
  });

  const timeOf = (each: Timed): Micros => ("event" in each ? each.event.at : each.at);
  const sorted = timed.sort((a, b) => timeOf(a) - timeOf(b));
  const indexes = new Map(sorted.flatMap((each, index) => ("event" in each ? [[each.event, index] as const] : [])));
  const events = sorted.map((each): TraceEvent =>
    "event" in each
      ? each.event
      : { at: each.at, lane: each.lane, type: "delivered", message: indexes.get(each.sent)! },
  );
  const clients = replicas * Math.ceil(names.length / replicas);
  return { replicas, clients, events, clientNames: Array.from({ length: clients }, (_, index) => names[index] ?? "") };
};

/** Yields the starts, faults and crashes of the nodes. */
function* history(faults: readonly FaultEvent[], replicas: number): Generator<TraceEvent> {
  const all = Array.from({ length: replicas }, (_, lane) => lane);
  for (const lane of all) yield { at: 0, lane, type: "started" };
  for (const { at, fault } of faults) {
    yield { at, lane: -1, type: "fault", fault };
    if (fault.type !== "crash" && fault.type !== "restart" && fault.type !== "wipe") continue;
    for (const lane of typeof fault.replica === "number" ? [fault.replica] : all)
      yield fault.type === "restart" ? { at, lane, type: "started" } : { at, lane, type: "crashed", lost: 0 };
  }
}
