/** What a walk reports when it does not settle. */
import { expect, test } from "vitest";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { whyUnsettled } from "../../../src/extras/walk/settle.ts";
import { Walk } from "../../../src/extras/walk/walk.ts";

const protocol = await loadProtocol(resolvePlugin("protocol", "epaxos", "."));
const workload = await loadWorkload(resolvePlugin("workload", "mixed", "."));

test("a flood of messages is not reported as 30 s without a reply", () => {
  const options = parseOptions<object>("epaxos", protocol.options, new Map());
  const workloadOptions = parseOptions<object>("mixed", workload.options, new Map());
  const settings = { protocol, options, workload, workloadOptions, replicas: 3, clients: 3, seed: 1 };
  const walk = new Walk(settings, new RecordedHistory());
  walk.do({ type: "request", client: 0, replica: 0 });
  expect(whyUnsettled(walk).detail).toMatch(/^1 request still had no reply 30 s after all faults were healed\n/);
  walk.sent = 300_001;
  expect(whyUnsettled(walk).detail).toMatch(/^1 request still had no reply after a flood of 300001 messages\n/);
});
