/** What was built in after the first release does not get in the way of commands and plug-ins that are older. */
import { describe, expect, it } from "vitest";
import { capabilitiesOf } from "../../../src/sdk/core/capabilities.ts";
import { runExperiment } from "../../../src/bench/run/experiment.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { builtIn, fileOf } from "../../../src/bench/plan/catalog.ts";
import { runDefaults } from "../../../src/bench/plan/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { upgraded } from "../../../src/bench/plan/upgrade.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { builtInPlugin, isBuiltIn, listPlugins, loadProtocol } from "../../../src/hosts/plugins/modules.ts";
import { protocolSets } from "../../../src/hosts/plugins/protocol-sets.ts";
import { folderWith, notices } from "../../support/saved.ts";
import { simulation } from "../../support/kinds.ts";

const ownOptions = (names: string) =>
  names
    .split(" ")
    .map((name) => `"${name}": number(1, 0, 99, "its own")`)
    .join(", ");

const protocol = (name: string, options = "own") => `
import { number, readOptions } from "paxbench";
import epaxos from "${builtInPlugin("protocol", "epaxos")}";
export default { ...epaxos, name: "${name}", options: { ...readOptions, ${ownOptions(options)} } };`;

const workload = (name: string, options = "own") => `
import { number } from "paxbench";
import conflict from "${builtInPlugin("workload", "conflict")}";
export default { ...conflict, name: "${name}", options: { ...conflict.options, ${ownOptions(options)} } };`;

/** `words` has the protocols and then the settings. */
const planned = async (words: string, files = {}, flags = {}) => {
  const [protocols, ...set] = words.split(" ");
  const plan = await planOf(
    { ...runDefaults, transport: "sim", protocol: [protocols], set, ...flags },
    folderWith(files),
  );
  const byName = Object.fromEntries(plan.protocols.map((use) => [use.name, use]));
  const replay = (name: string) =>
    replayOf(
      plan,
      runsOf(plan).find((run) => run.protocol.name === name),
    ).match(/(?<=--set )\S+/g) ?? [];
  return { ...plan, plan, byName, replay };
};

describe("a plug-in with the name of a later built-in", () => {
  it.each(["atlas", "chain", "craq", "mencius"])("takes the place of %s in all", simulation, async (name) => {
    const told = notices();
    for (const words of ["all,./mine.mjs", "./mine.mjs,all"]) {
      const { protocols, byName } = await planned(words, { "mine.mjs": protocol(name) });
      expect([protocols.length, byName[name].spec]).toEqual([8, "./mine.mjs"]);
    }
    expect(told).toEqual(
      [`mine.mjs takes the place of the built-in ${name}`].map((text) => expect.stringContaining(text)),
    );
  });

  it("is refused beside a built-in that is named itself", async () => {
    await expect(planned("all,chain,./mine.mjs", { "mine.mjs": protocol("chain") })).rejects.toThrow(
      /both named "chain"/,
    );
  });

  const packages = {
    "node_modules/chain/package.json": '{"type": "module", "main": "index.js"}',
    "node_modules/chain/index.js": protocol("chain"),
    "node_modules/one-key/package.json": '{"type": "module", "main": "index.js"}',
    "node_modules/one-key/index.js": workload("one-key"),
    "node_modules/raft/package.json": '{"type": "module", "main": "index.js"}',
    "node_modules/raft/index.js": protocol("raft"),
    "node_modules/atlas/package.json": "{}",
    "node_modules/atlas/index.js": 'throw new Error("an unrelated package was run");',
  };

  it("is found as a package, also when its sweep is resumed", async () => {
    const { plan } = await planned("chain,raft,atlas", packages, { workload: "one-key" });
    for (const { protocols, workload: load } of [plan, await upgraded(plan)])
      expect([...protocols, load].map(({ url }) => isBuiltIn(url))).toEqual([false, true, true, false]);
  });

  it("is not one of all unless it is named", async () => {
    expect(isBuiltIn((await planned("all", packages)).byName["chain"].url)).toBe(true);
    expect(isBuiltIn((await planned("all,chain", packages)).byName["chain"].url)).toBe(false);
  });
});

describe("the sets of protocols", () => {
  it("leaders and leaderless have each built-in protocol that orders commands once", async () => {
    const names = listPlugins("protocol");
    const modules = await Promise.all(names.map((name) => loadProtocol(builtInPlugin("protocol", name))));
    const ordering = names.filter((_, index) => capabilitiesOf(modules[index]).orders);
    const members: string[] = [...protocolSets.get("leaders"), ...protocolSets.get("leaderless")];
    expect(members.sort()).toEqual(ordering);
    expect(Object.keys((await planned("every")).byName)).toEqual(ordering);
  });

  it("may overlap", async () => {
    expect((await planned("all,Leaderless")).protocols.map(({ name }) => name).slice(7)).toEqual(["raft", "tempo"]);
  });

  it.each(["tempo", "swiftpaxos", "every", "leaders", "leaderless"])(
    "leave %s to aliases and packages",
    simulation,
    async (name) => {
      const files = {
        "mine.mjs": protocol("mine"),
        [`node_modules/${name}/package.json`]: '{"type": "module", "main": "index.js"}',
        [`node_modules/${name}/index.js`]: protocol(name),
      };
      const aliased = await planned(`all,${name}=./mine.mjs ${name}.own=7`, files);
      expect([aliased.protocols.length, aliased.byName[name].options["own"]]).toEqual([9, 7]);
      const { plan } = await planned(name, files);
      for (const { protocols } of [plan, await upgraded(plan)])
        expect(protocols.map(({ url }) => isBuiltIn(url))).toEqual([false]);
    },
  );

  it("let an alias take the place of a member, also when its sweep is resumed", async () => {
    const told = notices();
    const { plan } = await planned("leaderless,tempo=raft");
    for (const { protocols } of [plan, await upgraded(plan)])
      expect([protocols.length, protocols[3].url]).toEqual([4, builtInPlugin("protocol", "raft")]);
    expect(told).toEqual(["--protocol leaderless: raft takes the place of the built-in tempo"]);
  });

  it("yield an option to a plug-in", async () => {
    const { byName } = await planned("every,./mine.mjs f=9 fastQuorum=3", {
      "mine.mjs": protocol("mine", "f fastQuorum"),
    });
    expect(byName["mine"].options).toMatchObject({ f: 9, fastQuorum: 3 });
    expect([byName["tempo"].options["f"], byName["swiftpaxos"].options["fastQuorum"]]).toEqual([1, "fixed"]);
  });

  it("are refused where one protocol is needed", async () => {
    await expect(planned("x=leaders")).rejects.toThrow(/^"leaders" is a set of protocols; name one/);
  });
});

it("a file takes precedence over a later built-in scenario only", () => {
  const cwd = process.cwd();
  process.chdir(folderWith({ "replace-one": "", "leader-crash": "" }));
  try {
    const known = builtIn("scenarios");
    expect(fileOf("--scenario", "replace-one", known)).toBe("replace-one");
    expect(fileOf("--scenario", "leader-crash", known)).toBe(known.get("leader-crash"));
  } finally {
    process.chdir(cwd);
  }
});

describe.each(["think", "shift"])("a plug-in's option %s", (name) => {
  const files = { "mine.mjs": protocol("mine", name), "load.mjs": workload("load", name) };

  it.each([{}, { rate: "100" }])("does not reach the harness, with %o", async (flags) => {
    const { harness, byName, replay } = await planned(`raft,./mine.mjs ${name}=7`, files, flags);
    expect([byName["mine"].options[name], harness[name]]).toEqual([7, 0]);
    expect([replay("mine"), replay("raft")]).toEqual([[`${name}=7`], []]);
    const ofWorkload = await planned(`raft ${name}=7`, files, { ...flags, workload: "./load.mjs" });
    expect([ofWorkload.workload.options[name], ofWorkload.harness[name]]).toEqual([7, 0]);
  });

  it("leaves the harness its qualified name", async () => {
    const { harness, byName, replay } = await planned(`raft,./mine.mjs ${name}=7 run.${name}=2s`, files);
    expect([byName["mine"].options[name], harness[name]]).toEqual([7, 2000]);
    expect(replay("raft")).toEqual([`run.${name}=2s`]);
    await expect(planned(`raft run.${name}=2`, {}, { rate: "100" })).rejects.toThrow(/allowed without it/);
  });

  it("is in the result beside that of the harness", simulation, async () => {
    const { plan } = await planned(`./mine.mjs ${name}=7 run.${name}=3`, files, {
      duration: "20ms",
      warmup: "0s",
      clients: "1",
    });
    const results = [];
    const hooks = { progress() {}, finished: (_, result) => void results.push(result) };
    await runExperiment([{ index: 0, plan, run: runsOf(plan)[0] }], folderWith(), hooks, new AbortController().signal);
    expect(results[0].options).toMatchObject({ [name]: 7, [`run.${name}`]: 3 });
  });

  it("reaches the harness when no plug-in has it", async () => {
    expect((await planned(`raft ${name}=7`)).harness[name]).toBe(7);
  });
});

describe("options", () => {
  it("of the harness are refused by a qualified name that it lacks", async () => {
    await expect(planned("raft run.heartbeat=1")).rejects.toThrow(
      /^--set run.heartbeat: run has no such option; allowed: arrivals, /,
    );
  });

  it("that the first release had reach all that have them", async () => {
    const { harness, byName } = await planned("all,./mine.mjs batch=7 heartbeat=50", {
      "mine.mjs": protocol("mine", "batch heartbeat"),
    });
    expect([harness.batch, byName["mine"].options["batch"]]).toEqual([7, 7]);
    expect(["mine", "raft", "chain"].map((name) => byName[name].options["heartbeat"])).toEqual([50, 50, 50]);
  });

  it("that built-ins got later yield to a plug-in's", async () => {
    const files = { "mine.mjs": protocol("mine", "lead f leadRatio registers") };
    const words = "all,./mine.mjs lead=3 f=9 leadRatio=5 registers=2 raft.leadRatio=4";
    const { byName, workload: load, replay } = await planned(words, files, { workload: "mixed" });
    expect(byName["mine"].options).toMatchObject({ lead: 3, f: 9, leadRatio: 5, registers: 2 });
    expect(byName["raft"].options).toMatchObject({ lead: "elected", leadRatio: 4 });
    expect([byName["multipaxos"].options["leadRatio"], byName["atlas"].options["f"]]).toEqual([2, 1]);
    expect(load.options["registers"]).toBe(false);
    expect(replay("raft")).toEqual(["raft.leadRatio=4"]);
  });

  it("are shared with a plug-in that has the same one, and with a later built-in that is named itself", async () => {
    const { byName } = await planned("raft,mencius,./mine.mjs drift=0.01 suspect=50", {
      "mine.mjs": protocol("mine", "suspect"),
    });
    expect([byName["raft"].options["drift"], byName["mine"].options["drift"]]).toEqual([0.01, 0.01]);
    expect([byName["mencius"].options["suspect"], byName["mine"].options["suspect"]]).toEqual([50, 50]);
  });

  it("of a workload do not reach a protocol in its replay either", async () => {
    const { replay } = await planned("all f=9", { "load.mjs": workload("load", "f") }, { workload: "./load.mjs" });
    expect(replay("atlas")).toEqual(["f=9", "atlas.f=1"]);
  });

  it.each(["readBy", "read-by"])("named %s are what --vary varies", async (name) => {
    const flags = { ...runDefaults, transport: "sim", protocol: ["./mine.mjs"], set: [] };
    const cwd = folderWith({ "mine.mjs": protocol("mine", name) });
    const { points } = await planSweep({ flags, typed: new Set(), vary: [`${name}=3,4`] }, cwd);
    expect(points.map(({ plan }) => [plan.protocols[0].options[name], plan.readBy])).toEqual([
      [3, "log"],
      [4, "log"],
    ]);
  });
});

const timers = ({ heartbeat, suspect, electionTimeout }) => [heartbeat, suspect ?? electionTimeout];

describe("timers that were not set", () => {
  it.each([
    ["heartbeat=600", { chain: [600, 6000], craq: [600, 6000], raft: [600, 1000] }],
    ["heartbeat=2s", { chain: [2000, 20_000], raft: [2000, 20_000], multipaxos: [2000, 20_000] }],
    ["suspect=200", { chain: [20, 200], raft: [100, 1000] }],
    ["electionTimeout=2", { chain: [100, 1000], raft: [1, 2] }],
    ["heartbeat=250", { chain: [250, 1000] }],
  ])("follow %s where the protocol would refuse it", simulation, async (setting, expected) => {
    const { byName } = await planned(`all ${setting}`);
    for (const [name, values] of Object.entries(expected)) expect(timers(byName[name].options)).toEqual(values);
  });

  it("are named in a notice", async () => {
    const told = notices();
    await planned("chain heartbeat=600");
    expect(told).toEqual(["chain: suspect=6000, in proportion to the timers that were set"]);
  });

  it("do not hide timers that contradict each other", async () => {
    await expect(planned("all heartbeat=600 suspect=1000")).rejects.toThrow(
      /^chain: suspect=1000: allowed: four times/,
    );
  });
});
