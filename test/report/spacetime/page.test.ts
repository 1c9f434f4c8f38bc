import { describe, expect, test } from "vitest";
import { messageText } from "../../../src/report/spacetime/labels.ts";
import { spacetimePage as bothLayouts, type Caption } from "../../../src/report/spacetime/page.ts";
import { numberedSteps, storyOf } from "../../../src/report/spacetime/story.ts";
import { arrowStyle } from "../../../src/report/spacetime/style.ts";
import type { TracedRun, TraceEvent } from "../../../src/hosts/sim/trace.ts";
import { checkTitle } from "../../../src/report/verdict.ts";

/** Returns the page without its layout for phones. */
const spacetimePage = (run: TracedRun, caption: Caption): string =>
  bothLayouts(run, caption).replaceAll(/<div class="[^"]*on-narrow">.*?<\/div>/gs, "");

const caption: Caption = {
  title: "chatter",
  seed: 7,
  conditions: "3 replicas",
  finding: null,
  replay: "paxbench fuzz -p chatter --seed 7",
};

/** A client's put by way of replica 0; replica 1 hears of it, and what goes to 2 is lost. */
const put: TraceEvent[] = [
  { at: 0, lane: 0, type: "started" },
  { at: 0, lane: 1, type: "started" },
  { at: 0, lane: 2, type: "started" },
  { at: 5, lane: 3, type: "called", request: "0.0", operation: "put k=<v>" },
  { at: 5, lane: 3, type: "sent", to: 0, due: 5, name: "request", content: "0.0 put k=<v>" },
  { at: 5, lane: 0, type: "delivered", message: 4 },
  { at: 5, lane: 0, type: "persisted", name: "accepted", content: "slot=1" },
  { at: 5, lane: 0, type: "sent", to: 1, due: 50_005, name: "accept", content: "slot=1" },
  { at: 5, lane: 0, type: "sent", to: 2, due: 50_005, name: "accept", content: "slot=1" },
  { at: 50_005, lane: 1, type: "delivered", message: 7 },
  { at: 50_005, lane: 1, type: "executed", request: "0.0", key: "k", readOnly: false },
  { at: 60_000, lane: 0, type: "sent", to: 3, due: 60_000, name: "reply", content: "0.0 ok" },
  { at: 60_000, lane: 3, type: "delivered", message: 11 },
  { at: 60_000, lane: 3, type: "returned", result: "ok" },
];
const runOf = (events: readonly TraceEvent[]): TracedRun => ({ replicas: 3, clients: 3, events });

const heartbeat = (at: number, place: number): TraceEvent[] => [
  { at, lane: 0, type: "timer", name: "heartbeat" },
  { at, lane: 0, type: "sent", to: 1, due: at + 50_000, name: "alive", content: "" },
  { at: at + 50_000, lane: 1, type: "delivered", message: place + 1 },
];

const count = (text: string, what: RegExp): number => [...text.matchAll(what)].length;

/** Returns the headings of the lanes, from left to right. */
const namesIn = (page: string): string[] =>
  [...page.matchAll(/<text class="name[^"]*" x="(\d+)"[^>]*>([^<]*)/g)]
    .sort((a, b) => a[1] - b[1])
    .map(([, , name]) => name);

/** Returns the number of each step, with the first word of the label in its row. */
const numbered = (part: string): string[] =>
  Array.from(part.matchAll(/class="step"[^>]* (y="[\d.]+")[^>]*>([^<]*)/g), ([, y, number]) => {
    const label = new RegExp(`class="label"[^>]* ${y}[^>]*>(\\w*)`).exec(part)?.[1];
    return label === undefined ? number : `${number} ${label}`;
  });

describe("a space-time diagram", () => {
  test("marks a traitor, and only that replica", () => {
    const fault = { type: "twin", replica: 1, peers: [2] } as const;
    const page = spacetimePage(runOf([...put, { at: 60_000, lane: -1, type: "fault", fault }]), caption);
    expect(count(page, /<g class="traitor">/g)).toBe(1);
    expect(page).toContain("replica 1 is a traitor");
    expect(spacetimePage(runOf(put), caption)).not.toContain('<g class="traitor">');
  });

  const page = spacetimePage(runOf(put), caption);

  test("stands alone, and names protocol, seed and replay", () => {
    expect(page).toMatch(/^<!doctype html>/);
    expect(page).not.toMatch(/src=|href=|@import|<script/);
    for (const word of ["chatter, seed 7", caption.replay, "No check failed"]) expect(page).toContain(word);
  });

  test("has a line for each replica and client that takes part, an arrow for what arrived, a cross for what did not", () => {
    expect(namesIn(page)).toEqual(["c0", "replica 0", "replica 1", "replica 2"]);
    expect(count(page, /class="message t0"><title>[^<]*<\/title><path/g)).toBe(2);
    expect(count(page, /class="cross"/g)).toBe(1);
    expect(count(page, /class="message client"/g)).toBe(2);
  });

  test.each([0, 1, 2, 3, 4, 5, 6, 7])("has a contrast of at least 4.5 in the labels of message type %i", (index) => {
    const [red, green, blue] = Array.from(
      Uint8Array.fromHex(arrowStyle(index).colour.slice(1)),
      (byte) => ((byte / 255 + 0.055) / 1.055) ** 2.4,
    );
    expect(1.05 / (0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05)).toBeGreaterThanOrEqual(4.5);
  });

  test("tells operations and executions by what they do, escaped", () => {
    expect(page).toContain("0.0 put k=&#60;v&#62; #1");
    expect(page).not.toContain("<v>");
  });

  test("gives each label a row of its own, to the right of all lanes", () => {
    const page = spacetimePage(runOf(put), caption);
    const labels = Array.from(page.matchAll(/<text class="label" x="([\d.]+)" y="([\d.]+)"/g), ([, x, y]) => [+x, +y]);
    const marks = Array.from(page.matchAll(/<circle[^>]* cx="([\d.]+)"/g), ([, x]) => +x);
    expect([labels.length > 3, marks.length > 0]).toEqual([true, true]);
    expect(Math.min(...labels.map(([x]) => x))).toBeGreaterThan(Math.max(...marks));
    const rows = labels.map(([, y]) => y).sort((a, b) => a - b);
    expect(Math.min(...rows.slice(1).map((y, index) => y - rows[index]))).toBeGreaterThanOrEqual(14);
  });

  test("of a short walk labels each decision, in a row of its own", () => {
    const decisions = [1, 2].map((lane) => ({
      at: 60_000,
      lane,
      type: "decided",
      position: 0,
      command: `${lane}.1`,
      attributes: null,
    }));
    const short = spacetimePage(runOf([...put, ...decisions]), { ...caption, isMinimal: true });
    const labels = [...short.matchAll(/<text class="label"[^>]* y="([\d.]+)"[^>]*>([^<]* decides [^<]*)/g)];
    expect(labels.map(([, , text]) => text)).toEqual(["replica 1 decides 1.1", "replica 2 decides 2.1"]);
    expect(labels[1][1] - labels[0][1]).toBeGreaterThanOrEqual(14);
    expect(short).toContain("messages to itself are not drawn");
  });

  test("keeps the ballots of a message, and leaves out its payloads", () =>
    expect(messageText("accept", "ballot=(1,0) command=0.1(0.0 txn(get a; get b))")).toBe(
      "accept ballot=(1,0) command=0.1",
    ));

  test("is the same for the same run", () => {
    expect(spacetimePage(runOf(structuredClone(put)), caption)).toBe(page);
  });

  test("says which check failed and why, and marks where", () => {
    const detail = 'key "k": replica 1 <wrong>\nsecond line';
    const broken: TraceEvent[] = [...put, { at: 60_000, lane: 1, type: "violated", check: "ledger", detail }];
    const text = spacetimePage(runOf(broken), { ...caption, finding: { kind: "ledger", detail } });
    expect(text).toContain(`✗ ${checkTitle("ledger")}: key &#34;k&#34;: replica 1 &#60;wrong&#62;</p>`);
    expect(text.split("<details>").map((part) => count(part, /<g class="violation">/g))).toEqual([1, 1]);
    expect(text).toContain("second line</pre>");
  });

  test.each([false, true])("opens at the first violation (a short walk: %s)", (isMinimal) => {
    const violations = ["ledger", "leaders"].map((check) => ({
      at: 60_000,
      lane: 1,
      type: "violated",
      check,
      detail: "",
    }));
    const text = spacetimePage(runOf([...put, ...violations]), { ...caption, isMinimal });
    expect(count(text, / autofocus/g)).toBe(1);
    expect(/ autofocus>.*failed check: ([^<]*)/.exec(text.split("<details>")[0])[1]).toBe(checkTitle("ledger"));
  });

  test("leaves out the groups that have no part in the violation, also if one of their replicas crashes", () => {
    const places = [0, 1, 2].flatMap((group) =>
      [0, 1].map((replica) => ({ group, replica, node: 2 * group + replica })),
    );
    const events: TraceEvent[] = [
      { at: 5, lane: 2, type: "sent", to: 3, due: 9, name: "accept", content: "" },
      { at: 7, lane: 0, type: "crashed", lost: 0 },
      { at: 9, lane: 3, type: "delivered", message: 0 },
      { at: 9, lane: 3, type: "violated", check: "invariants", detail: "" },
    ];
    const [opening, whole] = spacetimePage({ replicas: 6, clients: 1, places, events }, caption).split("<details>");
    expect(namesIn(opening)).toEqual(["replica 0", "partition 1", "replica 1", "partition 1"]);
    expect([opening, whole].map((part) => count(part, /class="crash"/g))).toEqual([0, 1]);
  });

  test("has the numbers of the story, also for a step of which nothing came", () => {
    const events: TraceEvent[] = [
      ...put,
      ...heartbeat(100_000, put.length),
      { at: 160_000, lane: 0, type: "synced" },
      { at: 160_000, lane: 0, type: "sent", to: 2, due: 170_000, name: "accept", content: "slot=2" },
      { at: 170_000, lane: 2, type: "delivered", message: put.length + 4 },
      { at: 170_000, lane: 2, type: "violated", check: "invariants", detail: "" },
    ];
    const [run, drawn] = [runOf(events), { rttMs: [] }];
    const [opening, whole] = spacetimePage(run, { ...caption, steps: numberedSteps(run, drawn) }).split("<details>");
    expect(numbered(whole)).toEqual(["1. request", "2. accept", "3. timer", "4. alive", "5. syncs", "6. accept"]);
    const told = storyOf(run, drawn).story.flatMap((line) => {
      const [, number, input] = /(\d+\.) at .*?(request|accept|timer|alive|syncs)/.exec(line) ?? [];
      return number === undefined ? [] : `${number} ${input}`;
    });
    expect(numbered(whole)).toEqual(told);
    expect(numbered(opening).slice(-2)).toEqual(["5.", "6. accept"]);
  });

  test.each([2, 3, 5])("fits a small laptop's window with %i replicas", (replicas) => {
    const started = Array.from({ length: replicas }, (_, lane): TraceEvent => ({ at: 0, lane, type: "started" }));
    const cut: TraceEvent = { at: 10, lane: -1, type: "fault", fault: { type: "cut", from: 0, to: 1 } };
    const requests = started.map(({ lane }) => ({ ...put[4], lane: replicas + lane, to: lane }));
    const text = spacetimePage({ replicas, clients: replicas, events: [...started, ...requests, cut] }, caption);
    expect(namesIn(text)).toHaveLength(2 * replicas);
    expect(Number(/class="diagram" width="(\d+)"/.exec(text)![1])).toBeLessThanOrEqual(1036);
  });

  test("keeps messages of which nothing came out of the way, and idle time short", () => {
    const beats = Array.from({ length: 20 }, (_, i) => heartbeat(100_000 + i * 100_000, put.length + 3 * i)).flat();
    const late: TraceEvent = { at: 3_000_000, lane: 2, type: "crashed", lost: 2 };
    const text = spacetimePage(runOf([...put, ...beats, late]), caption);
    expect(count(text, /class="message quiet"/g)).toBe(20);
    expect(text).toContain("20 quiet messages: nothing came of them");
    expect(text).toContain("2.94 s later: 20 quiet messages in between");
    expect(text).not.toContain("timer heartbeat");
    expect(text).toContain("down, 2 records lost");
  });

  test("shows messages that something came of, whatever sent them", () => {
    const place = put.length;
    const events: TraceEvent[] = [
      ...put,
      ...heartbeat(100_000, place),
      { at: 150_000, lane: 1, type: "persisted", name: "term", content: "" },
    ];
    const text = spacetimePage(runOf(events), caption);
    expect(text).toContain("timer heartbeat");
    expect(text).toMatch(/alive \(1\)/);
  });

  test("has a band for as long as a fault lasts", () => {
    const events: TraceEvent[] = [
      ...put,
      { at: 100_000, lane: -1, type: "fault", fault: { type: "cut", from: 0, to: 2 } },
      { at: 120_000, lane: -1, type: "fault", fault: { type: "pause", replica: 1, for: 20_000 } },
      { at: 200_000, lane: -1, type: "fault", fault: { type: "heal" } },
    ];
    const text = spacetimePage(runOf(events), caption);
    expect(text).toContain("cut 0 → 2, 100 ms to 200 ms");
    expect(text).toContain("pause 1 for 20 ms, 120 ms to 140 ms");
    expect(count(text, /class="shade paused"/g)).toBe(1);
    expect(count(text, /class="shade "/g)).toBe(2);
  });

  test("of a long run shows the part that ends in the violation, and says so", () => {
    const many = Array.from({ length: 1000 }, (_, i): TraceEvent => ({
      at: i * 1000,
      lane: 0,
      type: "noted",
      note: "fast",
      value: i,
    }));
    const violated: TraceEvent = { at: 1_000_000, lane: 0, type: "violated", check: "invariants", detail: "too long" };
    const text = spacetimePage(
      runOf([...many, violated, ...many.map((event) => ({ ...event, at: event.at + 2_000_000 }))]),
      caption,
    );
    expect(text).toContain("Shown: ");
    expect(text).toContain("assertions: too long");
    expect(count(text, /class="note"/g)).toBeLessThan(700);
  });
});
