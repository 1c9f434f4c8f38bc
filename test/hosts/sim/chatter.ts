/**
 * Replicas that count aloud: every millisecond each sends the next number to all others. What anybody hears is kept.
 */
import {
  defineProtocol,
  millisecond,
  uint,
  union,
  type Effects,
  type Env,
  type FaultKind,
  type Infer,
  type Micros,
  type Replica,
  type ReplicaId,
} from "paxbench";
import { simulateProtocol, type AnyProtocol, type Fault, type TestRun } from "paxbench/testing";

const messages = union({ number: { life: uint, number: uint } });
const records = union({ life: { life: uint } });
type Message = Infer<typeof messages>;
type JournalRecord = Infer<typeof records>;

export interface Heard {
  readonly at: Micros;
  readonly by: ReplicaId;
  readonly from: ReplicaId;
  /** How often the speaker had started before. */
  readonly life: number;
  /** ms since the speaker's start. */
  readonly number: number;
}

export const createChatter = () => {
  const heard: Heard[] = [];
  const links: string[] = [];
  const create = (
    env: Env,
    effects: Effects<Message, JournalRecord, "tick">,
  ): Replica<Message, JournalRecord, "tick"> => {
    let life = 0;
    let number = 0;
    return {
      restore(journal) {
        for (const record of journal) life = record.life + 1;
      },
      start() {
        effects.persist({ type: "life", life });
        effects.setTimer("tick", millisecond);
      },
      onRequest() {},
      onMessage: (from, { life, number }) => void heard.push({ at: env.now, by: env.self, from, life, number }),
      onTimer() {
        effects.ahead.broadcast(env.others, { type: "number", life, number: ++number });
        effects.setTimer("tick", millisecond);
      },
      onLink: (peer, up) => void links.push(`${env.now} µs at ${env.self}: ${peer} ${up ? "up" : "down"}`),
      status: () => ({}),
    };
  };
  const protocol: AnyProtocol = defineProtocol({
    name: "chatter",
    title: "Chatter",
    summary: "",
    papers: [],
    messages,
    records,
    timers: ["tick"],
    options: {},
    create,
  });
  return { protocol, heard, links };
};

export const delay = 10;

/** Chatter for 300 ms of virtual time, with faults at the given ms. */
export const chat = (
  steps: readonly (readonly [ms: number, fault: Fault])[],
  run: TestRun = {},
  excludes?: readonly FaultKind[],
) => {
  const { protocol, heard, links } = createChatter();
  const outcome = simulateProtocol(
    { ...protocol, ...(excludes && { excludes }) },
    {
      clientsPerSite: 0,
      warmup: 0,
      duration: 300 * millisecond,
      ...run,
      scenario: { name: "test", summary: "", steps: steps.map(([ms, fault]) => ({ at: ms * millisecond, fault })) },
    },
  );
  return {
    outcome,
    links,
    heard,
    /** Numbers that `by` heard from a life of `from` up to 300 ms. */
    numbers: (from: ReplicaId, by: ReplicaId, life = 0): number[] =>
      heard
        .filter((one) => one.from === from && one.by === by && one.life === life && one.at <= 300 * millisecond)
        .map(({ number }) => number),
  };
};

export const range = (first: number, last: number): number[] =>
  Array.from({ length: Math.max(last - first + 1, 0) }, (_, i) => first + i);

/** Of each number that 1 hears of 0 up to 300 ms: how late it is, ms. */
export const lateness = (heard: readonly Heard[]): number[] =>
  heard
    .filter(({ from, by, at }) => from === 0 && by === 1 && at <= 300 * millisecond)
    .map(({ at, number }) => at / millisecond - number - delay);
