import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { undecidedIn } from "../../../src/cluster/group/checks.ts";
import { Interrupted } from "../../../src/hosts/runtime/coordinator/coordinate.ts";
import type { Progress } from "../../../src/hosts/runtime/coordinator/outcome.ts";
import { runInThreads, threads } from "../../../src/hosts/runtime/threads/run.ts";
import { endless, prepared, settingsWith, writes } from "./fixtures/settings.ts";
import { expectTexts } from "../../support/texts.ts";
import { runUntilServed } from "../../support/windows.ts";

describe("a run in worker threads", () => {
  test("reports its progress, measures, executes everything everywhere and is clean", async () => {
    const measuring: Progress[] = [];
    const { recorder, ...outcome } = await runUntilServed(threads, settingsWith({ think: 5000 }), {
      progress: (progress) => progress.phase === "measure" && measuring.push(progress),
      after: () => measuring.length >= 3 && measuring.at(-1)!.completed > 200,
    });
    const elapsed = measuring.map((progress) => progress.elapsed);
    expect(elapsed).toEqual(elapsed.toSorted((a, b) => a - b));
    expect(outcome).toMatchObject({
      violations: [],
      unknown: 0,
      interrupted: false,
    });
    expect(undecidedIn(outcome.examined)).toEqual(["agreement", "invariants"]);
    const { completed, shared, messages, bytes, longestStall } = recorder.counts;
    expect(completed).toBeGreaterThan(0);
    expect(recorder.total("response").totalCount).toBe(completed);
    expect(shared).toBeGreaterThan(0);
    expect(shared).toBeLessThan(completed);
    expect(messages).toBeGreaterThan(0);
    expect(bytes).toBeGreaterThan(messages);
    for (const site of [0, 1, 2]) {
      for (const kind of ["commit", "execute", "response"] as const) {
        expect(recorder.histogram(kind, site).totalCount, `${kind} at ${site}`).toBeGreaterThan(0);
      }
    }
    expect(longestStall).toBeLessThan(outcome.measured);
    expect(outcome.measured).toBeGreaterThan(0);
    const [first, ...others] = outcome.executedCommands;
    expect(first).toBeGreaterThan(0);
    expect(others).toEqual([first, first]);
  });

  test("in an open loop: what arrived was answered or dropped, several requests a client are open at once, and it is clean", async () => {
    const openLoop = { rate: 20_000, arrivals: "poisson", outstanding: 4 } as const;
    const { recorder, history, ...outcome } = await runUntilServed(
      threads,
      settingsWith({ openLoop, clientsPerSite: 1, history: true }),
    );
    expect(outcome).toMatchObject({ violations: [], unknown: 0, failed: 0 });
    const { arrived, dropped, completed } = recorder.counts;
    expect(completed).toBeGreaterThan(0);
    expect(Math.abs(arrived - dropped - completed), "but for those open at either end").toBeLessThanOrEqual(2 * 3 * 4);
    expect(recorder.total("late").totalCount).toBe(arrived - dropped);
    expect(recorder.total("coordinated").totalCount).toBeGreaterThan(0);
    const processes = new Set(
      history!
        .trimEnd()
        .split("\n")
        .map((line) => (JSON.parse(line) as { readonly process: number }).process),
    );
    expect(processes.size).toBeGreaterThan(3);
    expect(Math.max(...processes)).toBeLessThan(3 * 4);
  });

  test("counts the records of scans at the replicas and the load generator, as a simulation does", async () => {
    const workload = new URL("../../../workloads/ycsb/index.ts", import.meta.url).href;
    const workloadOptions = { mix: "e", request: "uniform", records: 100, fields: 1, fieldBytes: 8, maxScan: 20 };
    const { work } = await runUntilServed(threads, settingsWith({ workload, workloadOptions, think: 10_000 }));
    for (const { done } of [work.replicas[0], ...work.loads]) expect(done.scan).toBeGreaterThan(0);
  });

  test("loads what the workload wants to be there before, and only then the load begins", async () => {
    const workload = new URL("../../../workloads/ycsb/index.ts", import.meta.url).href;
    const workloadOptions = { mix: "c", request: "uniform", records: 1500, fields: 1, fieldBytes: 8, maxScan: 1 };
    for (const openLoop of [null, { rate: 2000, arrivals: "fixed", outstanding: 4 } as const]) {
      const { violations, unknown, history } = await runUntilServed(
        threads,
        settingsWith({ workload, workloadOptions, openLoop, think: openLoop ? 0 : 10_000, history: true }),
      );
      expect({ violations, unknown }).toEqual({ violations: [], unknown: 0 });
      const events = history!
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line) as { readonly type: string; readonly f: string; readonly value: unknown });
      const firstRead = events.findIndex(({ f }) => f === "read");
      expect(firstRead).toBe(2 * Math.ceil(1500 / 32));
      expect(
        events.slice(firstRead).filter(({ type, f, value }) => f !== "read" || (type === "ok" && value === null)),
      ).toEqual([]);
    }
  });

  test("carries values that are larger than a ring", async () => {
    const workloadOptions = { ...writes, conflict: 0.5, valueBytes: 1_048_576 };
    const outcome = await runUntilServed(threads, settingsWith({ workloadOptions, clientsPerSite: 2, think: 200_000 }));
    expect(outcome).toMatchObject({ violations: [], unknown: 0 });
    expect(outcome.recorder.counts.completed).toBeGreaterThan(0);
  });

  test("checks: two commands that one replica executes in another order are seen", async () => {
    // Values so long that no replica fills a chunk of executions: what it has left at the end must be checked as well.
    const workloadOptions = { ...writes, conflict: 1, valueBytes: 262_144 };
    const settings = settingsWith({ workloadOptions, clientsPerSite: 1, duration: endless }, "swap");
    const controller = new AbortController();
    // Of three clients: these are more than twenty commands.
    const progress = ({ completed }: Progress): void => void (completed > 3 * 21 && controller.abort());
    const { violations } = await runInThreads(settings, { progress }, controller.signal);
    expect(violations.map(({ check }) => check)).toContain("ledger");
    expect(violations[0]!.detail).toMatch(
      /^key "shared-key" position \d+: replica \d executed \d+\.\d+, but replica \d executed/,
    );
  });

  test("works without clients: there is what the protocol's timer sends", async () => {
    let messages = 0;
    // There are no replies to wait for, so a window that was too short is followed by a longer one.
    for (let duration = 2_000_000; messages === 0 && duration <= 32_000_000; duration *= 4) {
      const { recorder, ...outcome } = await runInThreads(settingsWith({ clientsPerSite: 0, duration }));
      expect(outcome).toMatchObject({ violations: [], unknown: 0, executedCommands: [0, 0, 0], interrupted: false });
      expect(recorder.counts.completed).toBe(0);
      messages = recorder.counts.messages;
    }
    expect(messages).toBeGreaterThan(0);
  });

  test("checks: a replica that leaves out others' commands does not converge", async () => {
    const { violations, examined, unknown } = await runInThreads(settingsWith({ ...prepared, think: 10_000 }, "deaf"));
    const diverged = violations.filter(({ check }) => check === "converged");
    expect(diverged).toHaveLength(1);
    expect(diverged[0]!.detail).toMatch(/^replica 1 ended with .*, replica 0 with/);
    expect(undecidedIn(examined)).toContain("durable");
    expect(unknown).toBe(0);
  });

  test("checks: two that lead in one ballot are seen", async () => {
    const { violations } = await runInThreads(settingsWith({ ...prepared, think: 10_000 }, "usurp"));
    expect(violations).toEqual([{ check: "leaders", detail: expect.stringMatching(/ballot 1.*replica 1.*replica 0/) }]);
  });

  test("can be cut short, and gives what it has", async () => {
    const controller = new AbortController();
    let before = Infinity;
    const progress = ({ phase, completed }: Progress): void => {
      if (phase !== "measure") return;
      // More than clients can complete in one turn: the measured window is open.
      if (completed > before + 100) controller.abort();
      before = Math.min(before, completed);
    };
    const outcome = await runInThreads(settingsWith({ duration: endless }), { progress }, controller.signal);
    expect(outcome).toMatchObject({ violations: [], interrupted: true });
    expect(outcome.recorder.counts.completed).toBeGreaterThan(0);
    expect(outcome.measured).toBeGreaterThan(0);
  });

  test("says which requests are open, and does not check convergence, when cut short", async () => {
    const controller = new AbortController();
    const { unknown, violations, examined, interrupted } = await runInThreads(
      settingsWith({ duration: endless, clientsPerSite: 1, requestTimeout: endless }, "mute"),
      { progress: ({ phase, completed }) => phase === "measure" && completed > 100 && controller.abort() },
      controller.signal,
    );
    expect({ unknown, violations, interrupted }).toEqual({ unknown: 1, violations: [], interrupted: true });
    expect(undecidedIn(examined)).toEqual(expect.arrayContaining(["converged", "durable"]));
  });

  test("tells a definite no from an unknown outcome: requests that were rejected wherever they went have failed", async () => {
    const controller = new AbortController();
    // With one request per command, the leader executes twenty and then rejects every further attempt.
    const { failed, unknown, violations, history } = await runInThreads(
      settingsWith({
        duration: endless,
        history: true,
        batch: 1,
        requestTimeout: endless,
        protocolOptions: { fault: "refuse", faulty: 0 },
      }),
      { progress: ({ completed }) => completed === 20 && controller.abort() },
      controller.signal,
    );
    expect(failed).toBeGreaterThan(0);
    expect({ unknown, violations }).toEqual({ unknown: 0, violations: [] });
    expect(history!.match(/"type":"fail"/g)).toHaveLength(failed);
  });

  test("ends at once when it was cut short before it began", async () => {
    await expect(runInThreads(settingsWith({ warmup: endless }), {}, AbortSignal.abort())).rejects.toThrow(Interrupted);
  });

  test("rejects with the cause when a replica throws", async () => {
    const error: Error = await runInThreads(settingsWith({ duration: endless }, "throw")).then(
      () => expect.unreachable(),
      (reason: Error) => reason,
    );
    expect(error.message).toBe("replica 1 failed: the dog ate the log");
    expect((error.cause as Error).name).toBe("TypeError");
    expect((error.cause as Error).stack).toMatch(/primary\.ts/);
  });

  test.each([
    ["invariant", /^replica 1 .*: a log is not dog food$/],
    ["exit", /^replica 1 .* 7$/],
  ])("rejects when a replica fails by %s", async (fault, facts) => {
    const { message } = await runInThreads(settingsWith({ duration: endless }, fault)).catch((error) => error);
    expectTexts([message], facts);
  });

  test("rejects when a module ends its thread before it is ready", async () => {
    const protocol = new URL("./fixtures/main-thread-only.ts", import.meta.url).href;
    await expect(runInThreads(settingsWith({ protocol }))).rejects.toThrow(
      /^replica \d failed: cannot load protocol .*main-thread-only\.ts: Error: it calls process\.exit\(3\)$/,
    );
  });

  test.each(["throw", "none"])("leaves nothing behind that keeps the process alive (fault: %s)", async (fault) => {
    const script = fileURLToPath(new URL("./fixtures/short-run.ts", import.meta.url));
    const { stdout } = await promisify(execFile)(process.execPath, [script, fault]);
    expect(stdout).toBe(fault === "none" ? "no error\n" : "replica 1 failed: the dog ate the log\n");
  });
});
