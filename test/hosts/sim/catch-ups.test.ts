import { command, defineProtocol, millisecond, uint, union } from "paxbench";
import type { Command, Effects, Env, Infer } from "paxbench";
import { expect, test } from "vitest";
import { evenTopology, simulateProtocol, type AnyProtocol, type TestRun } from "paxbench/testing";

const messages = union({ ordered: { number: uint, command }, missed: { from: uint } });
type Message = Infer<typeof messages>;

/** Replica 0 numbers all commands, and sends them again to one that it reaches again and that says what it lacks. */
const archivist: AnyProtocol = defineProtocol({
  name: "archivist",
  title: "Archivist",
  summary: "",
  papers: [],
  messages,
  records: messages,
  timers: [],
  options: {},
  create(env: Env, effects: Effects<Message, Message, never>) {
    const log: Command[] = [];
    let executed = 0;
    return {
      restore() {},
      start: () => void (env.self === 0 && effects.note("leader", 1)),
      onRequest(command: Command) {
        if (env.self !== 0) return effects.forward(0, command);
        effects.broadcast(env.everyone, { type: "ordered", number: log.length, command });
        log.push(command);
      },
      onMessage(from: number, message: Message) {
        if (message.type === "missed")
          for (let number = message.from; number < log.length; number++)
            effects.send(from, { type: "ordered", number, command: log[number]! });
        else if (message.number === executed) {
          executed++;
          effects.execute(message.command);
        }
      },
      onTimer() {},
      onLink: (peer: number, up: boolean) =>
        void (up && peer === 0 && effects.send(0, { type: "missed", from: executed })),
      status: () => ({}),
    };
  },
});

/** One way takes 10 ms. Twenty commands are executed in the first 300 ms, none of them by replica 2. */
const run = (changes: TestRun = {}) => {
  const sent: { readonly at: number; readonly bytes: number }[] = [];
  const { catchUps } = simulateProtocol(
    archivist,
    {
      topology: evenTopology(3, 20),
      clientsPerSite: 1,
      commands: 10,
      warmup: 50 * millisecond,
      duration: 1500 * millisecond,
      scenario: {
        name: "away",
        steps: [
          { at: 0, fault: { type: "isolate", replica: 2 } },
          { at: 995 * millisecond, fault: { type: "heal" } },
        ],
      },
      ...changes,
    },
    { sent: (now, from, to, frame) => from === 0 && to === 2 && sent.push({ at: now, bytes: frame.length }) },
  );
  return { catchUps, sent };
};

test("a replica that was cut off catches up in three trips, and the leader has sent it what it missed", () => {
  const { catchUps, sent } = run();
  const again = sent.filter(({ at }) => at === (50 + 995 + 20) * millisecond);
  const bytes = again.reduce((sum, each) => sum + each.bytes, 0);
  expect(again.length).toBeGreaterThan(15);
  expect(catchUps).toEqual([
    { replica: 2, from: 995 * millisecond, to: 1030 * millisecond, done: true, sent: [bytes, 0, 0], leader: 0 },
  ]);
});

test("nothing is tracked in a run without faults, or without measurements", () => {
  expect(run({ scenario: null }).catchUps).toEqual([]);
  expect(run({ measured: false }).catchUps).toEqual([]);
});
