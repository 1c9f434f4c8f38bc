/** A plug-in that keeps answering has not stopped, however slow it is. A request that it never answers still fails. */
import { expect, test } from "vitest";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { checkedRun } from "../../../src/extras/testing/case.ts";
import { settle, whyUnsettled } from "../../../src/extras/walk/settle.ts";
import { Walk } from "../../../src/extras/walk/walk.ts";
import { loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { command, defineProtocol, second, union } from "../../../src/index.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";

const messages = union({ ordered: { command } });

/** Replica 0 orders one command every 20 s. With `starves`, it drops all commands on the first key that it has seen. */
const slowProtocol = (starves) =>
  defineProtocol({
    name: "slow",
    title: "Slow",
    summary: "replica 0 orders",
    papers: [],
    messages,
    records: messages,
    timers: ["order"],
    options: {},
    create(env, effects) {
      const waiting = new Map();
      let firstKey;
      const onTimer = () => {
        const [[key, next] = []] = waiting;
        if (waiting.delete(key)) effects.broadcast(env.everyone, { type: "ordered", command: next });
        effects.setTimer("order", 20 * second);
      };
      return {
        restore() {},
        start: onTimer,
        onTimer,
        onRequest(given) {
          if (env.self !== 0) return effects.forward(0, given);
          const key = String(given.keys);
          firstKey ??= key;
          if (!starves || key !== firstKey) waiting.set(key, given);
        },
        onMessage: (_from, message) => effects.execute(message.command),
        status: () => ({}),
      };
    },
  });

const workload = await loadWorkload(resolvePlugin("workload", "conflict", "."));
const asPlugin = () => {};

/** Each of these returns the first line of its failure, or undefined. */
const hosts = {
  simulation(protocol, neededCommand) {
    const tested = { protocol, replicas: 3, set: {}, neededCommand };
    const [failure] = checkedRun(tested, { clients: 3, conflict: 0, batch: 1, measured: false });
    return failure?.replace(/^liveness: |\n.*/gs, "");
  },
  walk(protocol, neededCommand) {
    const workloadOptions = parseOptions("conflict", workload.options, new Map([["conflict", "0"]]));
    const settings = { protocol, options: {}, workload, workloadOptions, replicas: 3, clients: 3, seed: 1 };
    const walk = new Walk(settings, new RecordedHistory());
    return settle(walk, neededCommand) ? undefined : whyUnsettled(walk, !!neededCommand).detail.split("\n")[0];
  },
};

test.each(Object.keys(hosts))("in a %s, only a plug-in's time counts from its last reply", (host) => {
  expect(hosts[host](slowProtocol(false), asPlugin)).toBeUndefined();
  expect(hosts[host](slowProtocol(false), undefined)).toMatch(/no reply 30 s after all faults were healed$/);
  expect(hosts[host](slowProtocol(true), asPlugin)).toMatch(/^1 request still had no reply 30 s after the last reply/);
});
