import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { second } from "../../../src/sdk/core/ids.ts";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { listPlugins, loadProtocol } from "../../../src/hosts/plugins/modules.ts";
import { reactionNote } from "../../../src/report/notes/faults.ts";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { simulateProtocol } from "../../../src/extras/testing/simulation.ts";
import { simulation } from "../../support/kinds.ts";

const planWith = (protocol: string, ...set: string[]) =>
  planOf({ ...runDefaults, protocol: [protocol], transport: "sim", set }, ".");

describe("--set timeoutScale", () => {
  test("scales the timers that were not set, and the clients' timeout", async () => {
    const { protocols, harness } = await planWith("raft,mencius,chain", "timeoutScale=0.5", "raft.heartbeat=7");
    expect(protocols.map(({ options }) => options)).toMatchObject([
      { heartbeat: 7, electionTimeout: 500 },
      { suspect: 500, skipDelay: 5 },
      { heartbeat: 50, suspect: 500 },
    ]);
    expect(harness.requestTimeout).toBe(1000);
  });

  test("leaves a requestTimeout that was set", async () => {
    expect((await planWith("raft", "timeoutScale=0.5", "requestTimeout=300")).harness.requestTimeout).toBe(300);
  });

  // A constant that is hidden in a protocol would show as a stall that does not shrink with the timeouts.
  test.each(listPlugins("protocol"))(
    "%s serves again soon after its declared detection time",
    simulation,
    async (name) => {
      const { protocols, harness } = await planWith(name, "timeoutScale=0.25");
      const { url, options, failureDetection } = protocols[0]!;
      const protocol = await loadProtocol(url);
      const { recorder } = simulateProtocol(protocol, {
        replicas: 5,
        options: Object.fromEntries(Object.entries(options).map(([key, value]) => [key, String(value)])),
        clientsPerSite: 1,
        requestTimeout: harness.requestTimeout * 1000,
        duration: 3 * second,
        scenario: { name: "test", steps: [{ at: second / 2, fault: { type: "isolate", replica: 0 } }] },
      });
      const longestMs = failureDetection === "none" ? 0 : failureDetection!.silenceMs[1];
      expect(longestMs).toBeLessThanOrEqual(name === "omnipaxos" ? 750 : 500); // Its election takes a further round.
      expect(recorder.counts.longestStall / 1000).toBeLessThan(longestMs + 400);
    },
  );
});

const series = (name: string, ...all: unknown[]) => ({
  name,
  runs: all.map((replicas) => ({ failureDetection: { replicas, clientTimeoutMs: 2000 } }) as RunResult),
});
const silence = (shortest: number, longest: number, brokenConnection = false) => ({
  silenceMs: [shortest, longest],
  brokenConnection,
});

describe("the note on failure detection", () => {
  test("groups protocols that react alike", () => {
    expect(
      reactionNote([
        series("a", silence(1000, 2000)),
        series("b", silence(1000, 1000, true)),
        series("c", silence(1000, 2000)),
        series("d", "none"),
        series("e", null),
        series("f", silence(100, 200), silence(500, 1000)),
      ]),
    ).toEqual([
      "failure detection: a, c after 1 to 2 s of silence; b on a broken connection or after 1 s of silence; d not needed; e not declared; f after 100 to 1000 ms of silence; clients after 2 s",
    ]);
  });

  test("is absent without faults", () => {
    expect(reactionNote([{ name: "a", runs: [{} as RunResult] }])).toEqual([]);
  });

  test.each(listPlugins("protocol"))("the table in docs/faults.md has what %s declares", async (name) => {
    const { failureDetection: declared } = (await planWith(name)).protocols[0]!;
    const section = readFileSync("docs/faults.md", "utf8").split("## Failure detection")[1]!;
    const row = section.split("\n").find((line) => line.split("|")[1]?.includes(`\`${name}\``));
    const [, , broken, silent] = row!.split("|").map((cell) => cell.trim());
    const seconds =
      declared === "none" ? "–" : `${[...new Set(declared!.silenceMs)].map((ms) => ms / 1000).join(" to ")} s`;
    expect(silent).toBe(seconds);
    expect(broken).toBe(declared !== "none" && declared!.brokenConnection ? "at once" : "–");
  });
});

test("the note says which results are too old to have detection times", () => {
  const old = { faults: { events: [{ atMs: 0, fault: { type: "crash", replica: 0 } }] } } as unknown as RunResult;
  expect(reactionNote([series("a", "none"), { name: "b", runs: [old] }])).toEqual([
    "failure detection: a not needed; clients after 2 s; not recorded for b",
  ]);
});
