/** What src/sdk/kit/layer.ts promises to a layer, on each base. */
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { addLayer, commandName, createRandom, decode, encode, flag, noop, replicaSetOf, uint, union } from "paxbench";
import multipaxos from "paxbench/protocols/multipaxos";
import omnipaxos from "paxbench/protocols/omnipaxos";
import raft from "paxbench/protocols/raft";
import { simulateProtocol } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import { builtInPlugin, listPlugins, loadProtocol } from "../../../src/hosts/plugins/modules.ts";
import { numbered, ProposalOrder } from "../../../src/sdk/kit/proposal-order.ts";
import { failOver } from "../../protocols/curp/support.ts";
import { around, namesOf, outside, Stage, types } from "../../protocols/stage.ts";
import { simulation } from "../../support/kinds.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { saved } from "../../support/saved.ts";

const named = { name: "layer", title: "Layer", summary: "a test", papers: [] };
const create = () => ({});

/** Returns a cluster whose layers list their calls, and wait for the test if they are to `recover`. */
const watched = (base, replicas, { recovers = false, members = replicas, options = {} } = {}) => {
  const [calls, logs] = [[], []];
  const createWatched = ({ self }, _effects, _options, log) => {
    logs[self] = log;
    const own = (calls[self] = []);
    return {
      onPropose: ({ id }) => own.push(`propose ${commandName(id)}`),
      onExecuted: ({ id }) => own.push(`executed ${commandName(id)}`),
      onStepDown: () => own.push("step down"),
      ...(recovers && { onLead: () => own.push("lead") }),
    };
  };
  const cluster = new Stage(addLayer(base, { ...named, create: createWatched }), replicas, options, members);
  cluster.run(100);
  return { cluster, calls, logs };
};

describe.each([multipaxos, raft, omnipaxos])("on $name", (base) => {
  test("a layer sees each proposal and each execution, also when its replica restarts", () => {
    const { cluster, calls } = watched(base, 3);
    const [a, b] = namesOf(cluster.request(0, 1), cluster.request(0, 2));
    cluster.run(600);
    expect(calls[0]).toEqual([`propose ${a}`, `propose ${b}`, `executed ${a}`, `executed ${b}`]);
    expect(calls[1]).toEqual([`executed ${a}`, `executed ${b}`]);
    expect(cluster.incarnations[1].executed.map(({ keys }) => keys)).toEqual([[1], [2]]);
    cluster.reboot(1);
    const c = cluster.request(0, 3);
    cluster.run(1500);
    expect(cluster.orders).toEqual([[a, b, ...namesOf(c)]]);
  });

  test("a new leader has executed what it inherits before it recovers, and proposes the recovered commands first", () => {
    const { cluster, calls, logs } = watched(base, 3, { recovers: true });
    logs[0].resume();
    cluster.run(600);
    const inherited = cluster.request(0, 1);
    cluster.settleLosing(({ to }) => to === 0);
    cluster.crash(0);
    const leader = failOver(cluster, [1, 2]);
    cluster.run(200);
    const waiting = cluster.request(leader, 1);
    cluster.run(200);
    expect(calls[leader]).toEqual([`executed ${commandName(inherited.id)}`, "lead"]);
    const recovered = [
      { ...inherited, id: 3201 },
      { ...inherited, id: 3233 },
    ];
    logs[leader].resume(recovered);
    cluster.run(600);
    expect(cluster.orders).toEqual([namesOf(inherited, ...recovered, waiting)]);
    expect(() => logs[leader].resume()).toThrow("called once");
  });

  test("a layer hears that its leader is deposed", () => {
    const { cluster, calls } = watched(base, 3, { recovers: true });
    failOver(cluster, [1, 2]);
    for (const peer of [1, 2]) cluster.link(0, peer, true);
    cluster.run(1500);
    expect(calls[0].slice(0, 2)).toEqual(["lead", "step down"]);
  });

  test("members change past the layer", () => {
    const { cluster, calls, logs } = watched(base, 4, { members: 3 });
    const change = cluster.change(0, replicaSetOf([0, 1, 2, 3]));
    cluster.run(2000);
    const write = cluster.request(0, 1);
    cluster.run(600);
    expect(cluster.orders).toEqual([namesOf(change, write)]);
    expect([calls[3], logs[3].voters()]).toEqual([[`executed ${commandName(write.id)}`], 0b1111]);
  });

  test(
    "a layer that does nothing sends the bytes of its base at the same times, also in a failover",
    simulation,
    () => {
      const scenario = { name: "crash", steps: [{ at: 100_000, fault: { type: "crash", replica: 0 } }] };
      const framesOf = (protocol) => {
        const frames: string[] = [];
        const sent = (now, from, to, frame) => frames.push(`${now} ${from} ${to} ${frame.toHex()}`);
        const { recorder } = simulateProtocol(
          protocol,
          { replicas: 3, duration: 3e6, warmup: 1e5, scenario },
          { sent },
        );
        return { frames, counts: recorder.counts };
      };
      const expected = framesOf(base);
      expect(expected.counts.completed).toBeGreaterThan(50);
      expect(expected.frames.at(-1)).not.toMatch(/^\d+ 0 /);
      expect(framesOf(addLayer(base, { ...named, ignoresKeys: true, create }))).toEqual(expected);
    },
  );

  test("a layer without onPropose and onLead sees commands with any keys, also those that look like a number", () => {
    const seen: (readonly number[])[] = [];
    const watching = ({ self }) => ({ onExecuted: ({ keys }) => self === 1 && seen.push(keys) });
    const cluster = new Stage(addLayer(base, { ...named, create: watching }), 3);
    cluster.run(600);
    const keys = [[5000], [5000, 6000, 7000], [0, 1, 2], [3, 4, 5000, 6000], [5000, 6000]];
    for (const [at, own] of keys.entries())
      cluster.incarnations[0].replica.onRequest({ ...noop, id: 3200 + 32 * at, keys: own });
    cluster.run(600);
    expect(seen).toEqual(keys);
  });
});

describe("MultiPaxos decides each slot by itself, but under a layer", () => {
  test("no command is executed if its leader's previous one was lost", () => {
    const { cluster } = watched(multipaxos, 3);
    cluster.request(0, 1);
    cluster.drop();
    cluster.request(0, 1);
    cluster.settleLosing(types("accepted"));
    cluster.crash(0);
    const later = cluster.request(failOver(cluster, [1, 2]), 1);
    cluster.run(300);
    expect(cluster.orders).toEqual([namesOf(later)]);
    expect(cluster.incarnations[1].committed.filter(({ id }) => id !== noop.id)).toHaveLength(1);
  });

  // Release 3.0.0 numbered the proposals under every layer. It wrote these records with an empty one, and skipped command 0.3.
  test("a layer that needs no order restores a numbered journal as its writer did, and continues it", () => {
    const protocol = addLayer(multipaxos, { ...named, create });
    const lines = readFileSync(new URL("numbered-journal.hex", import.meta.url), "utf8")
      .trim()
      .split("\n");
    const cluster = new Stage(protocol, 3);
    cluster.drop();
    for (const replica of [0, 1, 2]) {
      const records = lines.map((line) => decode(protocol.records, Uint8Array.fromHex(line)));
      cluster.incarnations[replica].journal.splice(0, Infinity, ...records);
      cluster.reboot(replica);
    }
    const later = cluster.request(failOver(cluster, [1, 2]), 1);
    cluster.run(600);
    for (const replica of [1, 2])
      expect(namesOf(...cluster.incarnations[replica].executed)).toEqual(["0.1", "1.4", ...namesOf(later)]);
  });

  test("no command of an earlier leader is executed after a later leader has begun, also after a snapshot", () => {
    const { cluster } = watched(multipaxos, 3);
    for (const key of [1, 2, 3]) cluster.request(0, key);
    cluster.crash(0);
    const second = failOver(cluster, [1, 2]);
    cluster.run(300, around(0));
    const third = 3 - second;
    cluster.crash(second);
    for (const replica of [0, third]) cluster.reboot(replica);
    const later = cluster.request(failOver(cluster, [0, third]), 1);
    cluster.run(300, outside(0, third));
    expect(cluster.incarnations[third].journal.filter(({ type }) => type === "accepted").length).toBeGreaterThan(3);
    expect(cluster.orders).toEqual([namesOf(later)]);
  });
});

const isInTurn = (of, ballot, number) => of.next(numbered({ ...noop, id: 33 }, ballot, number)).id === 33;

test("an earlier leader's first proposal is out of turn too, and a snapshot keeps the turn", () => {
  const [order, restored] = [new ProposalOrder(), new ProposalOrder()];
  const late = 2 ** 40;
  expect([isInTurn(order, late, 0), isInTurn(order, 5, 0), isInTurn(order, late, 1)]).toEqual([true, false, true]);
  restored.install(order.snapshot(Uint8Array.of(9)), (machine) => expect([...machine]).toEqual([9]));
  expect([isInTurn(restored, late, 3), isInTurn(restored, late, 2)]).toEqual([false, true]);
});

describe("addLayer", () => {
  test.each([
    [{ messages: union({ vote: {} }) }, 'raft already has the message "vote"'],
    [{ records: union({ term: {} }) }, 'raft already has the record "term"'],
    [{ timers: ["election"] }, 'raft already has the timer "election"'],
    [{ options: { preVote: flag(true, "mine") } }, 'raft already has the option "preVote"'],
    [{ messages: uint }, "must be made by union"],
  ])("refuses a definition that would be mistaken for the base's: %#", (fields, message) => {
    expect(() => addLayer(raft, { ...named, ...fields, create })).toThrow(message);
  });

  test("refuses a base that is no protocol", () => {
    expect(() => addLayer("raft", { ...named, create })).toThrow("base must be a protocol");
  });

  const others = listPlugins("protocol").filter((name) => !["multipaxos", "raft", "omnipaxos"].includes(name));

  test.each(others)("refuses %s as a base", async (name) => {
    const base = await loadProtocol(builtInPlugin("protocol", name));
    expect(() => addLayer(base, { ...named, create })).toThrow(`layer: ${name} takes no layer`);
  });

  test.each([
    [raft, { records: union({ mine: {} }), create: () => ({ restore() {} }) }, "has no method compacted"],
    [raft, { timers: ["mine"] }, "has no method onTimer"],
    [raft, { learn: () => null }, "has no method onMulticast"],
  ])("refuses to create a replica that could not work: %#", (base, fields, message) => {
    expect(() => new Stage(addLayer(base, { ...named, create, ...fields }), 3)).toThrow(message);
  });

  test("makes a wrong base bad input, because its module does not load", async () => {
    const module = `
      import { addLayer } from "paxbench";
      import base from "paxbench/protocols/epaxos";
      export default addLayer(base, { ...${JSON.stringify(named)}, create: () => ({}) });`;
    await expectUsageError(loadProtocol(pathToFileURL(saved(module, "mine.ts")).href), "epaxos takes no layer");
  });

  test("keeps the features of the base, except for clients that learn from votes", () => {
    const [plain, early] = [{}, { learn: () => null }].map((fields) => addLayer(raft, { ...named, ...fields, create }));
    expect(plain).toMatchObject({ reads: raft.reads, changesMembers: true, ignoresKeys: false, recordsVersion: 1 });
    expect(["closedForm", "probes"].filter((field) => field in plain)).toEqual([]);
    expect([...Object.values(early.reads), early.changesMembers].map((has) => typeof has)).toEqual(
      Array(5).fill("string"),
    );
  });

  test("encodes records so that neither side's bytes depend on the other's rows", () => {
    const records = union({ mine: { count: uint } });
    const [onRaft, onOmniPaxos] = [raft, omnipaxos].map(
      (base) => addLayer(base, { ...named, records, create }).records,
    );
    const [ofBase, mine] = [raft.records.sample(createRandom(1, "record")), { type: "mine", count: 5 }];
    expect(encode(onRaft, ofBase)).toEqual(encode(raft.records, ofBase));
    expect([...encode(onRaft, mine)]).toEqual([252, 0, 5]);
    expect(decode(onOmniPaxos, encode(onRaft, mine))).toEqual(mine);
  });
});
