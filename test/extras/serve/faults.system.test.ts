import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ordeal } from "./ordeal.ts";
import { sampled } from "../../support/wide.ts";

// test/campaigns/serve.ts has all protocols, and a thousand subscribers.
const services = [
  ["raft", ["--spares", "0", "--read-by", "index", "--set", "electionTimeout=400"]],
  ["epaxos", ["--set", "retry=300"]],
  ["craq", ["--read-by", "lease"]],
] as const;

sampled(test, services)(
  "%s: through crashes, cuts and the end of all, no client and no subscriber misses anything",
  async (protocol, more) => {
    const folder = mkdtempSync(join(tmpdir(), "paxbench-serve-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const verdicts = await ordeal(["-p", protocol, ...more], folder, {
      clients: 5,
      subscribers: 6,
      each: 60,
      think: 10,
    });
    expect(verdicts).toMatchObject({ linearizable: true, exactlyOnce: true, streams: [], exitCode: 0 });
  },
);
