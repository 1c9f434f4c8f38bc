/** Restarts the processes of replicas that have forgotten their state, and follows the advice with which they exit. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, globSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { readCluster } from "../../../../src/bench/plan/cluster/cluster-file.ts";
import { loadProtocol } from "../../../../src/hosts/plugins/modules.ts";
import { journalOwner } from "../../../../src/hosts/runtime/processes/journal-owner.ts";
import { readContents } from "../../../../src/hosts/storage/format.ts";
import { clusterOf, NodeProcess, until, written } from "../../../support/cluster.ts";
import { launcher } from "../../../support/command.ts";
import { runCommand } from "../../../support/terminal.ts";
import { folderWith } from "../../../support/saved.ts";
import { Service } from "../../../support/service.ts";
import { sampled, wide } from "../../../support/wide.ts";

const eventually = (check) => vi.waitFor(check, { timeout: 60_000, interval: 100 });

/** Runs a command in a folder until it succeeds, because the nodes that it needs may still be starting. */
const succeed = (words: string, folder: string): Promise<string> =>
  eventually(async () => {
    const ended = await runCommand(words.split(" "), folder);
    expect(ended).toMatchObject({ code: 0 });
    return ended.stdout;
  });

const commandIn = (line: string, start: string): string => new RegExp(`\`paxbench (${start}[^\`]*)\``).exec(line)[1];
const replacementIn = (line: string): string => commandIn(line, "members");

/** Runs `save` while only that `replica` command runs, and returns what it has printed. */
const saveAlone = async (replica: string, save: string, folder: string): Promise<string> => {
  const alone = spawn(process.execPath, [launcher, ...replica.split(" ")], { cwd: folder, stdio: "ignore" });
  const ended = once(alone, "exit");
  onTestFinished(() => void alone.kill("SIGKILL"));
  const printed = await succeed(save, folder);
  alone.kill();
  expect(await ended).toEqual([0, null]);
  return printed;
};

/** Stops the cluster, and starts it again without the folders that match `pattern`. */
const beginAgain = async (folder: string, cluster, pattern?: string) => {
  await cluster.stop();
  for (const name of globSync(pattern ?? [])) renameSync(name, join(folder, `former-${basename(name)}`));
  await cluster.start();
};

/** Does what a line says about snapshots. `cluster` stops and starts all nodes. */
const rebuild = async (line: string, folder: string, cluster) => {
  const save = commandIn(line, "snapshot save");
  if (line.includes("run only")) {
    await cluster.stop();
    await saveAlone(commandIn(line, "replica"), save, folder);
  } else await succeed(save, folder);
  const [, pattern, data] = /move every (\S+) folder out of (.*?),/.exec(line) ?? [];
  await beginAgain(folder, cluster, data && join(data, pattern));
  await succeed(commandIn(line, "snapshot restore"), folder);
};

/** Does what the manual says, to which a line points if there is no quorum. Those `members` still have a folder. */
const rebuildWithoutQuorum = async (line: string, folder: string, cluster, members: number[]) => {
  expect(line).toContain('or else alone, as "Backups" in docs/clusters.md describes');
  const [flags] = /--cluster [^\s`]+/.exec(line);
  await cluster.stop();
  const commands = [];
  for (const id of members) {
    const printed = await saveAlone(
      `replica ${flags} --id ${id}`,
      `snapshot save of-${id} ${flags} --id ${id}`,
      folder,
    );
    commands.push(Number(/up to command (\d+)/.exec(printed)[1]));
  }
  await beginAgain(folder, cluster, join(folder, "data/replica-*"));
  await succeed(`snapshot restore of-${members[commands.indexOf(Math.max(...commands))]} ${flags}`, folder);
};

const keysAt = async (service): Promise<string[]> =>
  (await service.ask("GET", "/v1/kv?prefix=k&limit=1000")).json.entries.map(({ key }) => key);

const labOf = async (given, replicas = 3) => {
  const folder = folderWith();
  const file = written(folder, "cluster.yaml", await clusterOf(replicas, 0, { durability: undefined, ...given }));
  const config = await readCluster(file);
  const protocol = await loadProtocol(config.protocol);
  const all = [...Array(replicas).keys()];
  const nodes = [];
  const kill = (...ids) => Promise.all(ids.map((id) => nodes[id].end("SIGKILL")));
  const start = (...ids) => {
    for (const id of ids) nodes[id] = new NodeProcess("replica", id, file);
  };
  start(...all);
  onTestFinished(() => kill(...all));
  await Promise.all(nodes.map((node) => node.listening()));
  const newGateway = () => Service.start(["--cluster", file, "--timeout", "60s"], folder);
  let gateway = await newGateway();
  onTestFinished(() => gateway.stop());
  const whole = {
    stop: () => Promise.all([kill(...all), gateway.stop()]),
    /** Only a restore starts all nodes again, for which the advice and the manual ask for a new name. */
    start: async () => {
      written(folder, "cluster.yaml", { ...JSON.parse(readFileSync(file, "utf8")), name: "restored" });
      start(...all);
      await Promise.all(nodes.map((node) => node.listening()));
      gateway = await newGateway();
    },
  };
  const keys: string[] = [];
  const folderOf = (id) => join(folder, "data", `replica-${id}`);
  const copyOf = (id) => join(folder, `copy-${id}`);
  const startsIn = (path, id) =>
    readContents(readFileSync(join(path, "journal")), journalOwner(config, protocol, id)).starts;
  const sizes = () => all.map((id) => statSync(join(folderOf(id), "journal")).size);
  const lose = (...ids) => ids.forEach((id) => rmSync(folderOf(id), { recursive: true }));
  /** Returns the line with which a replica has exited. It may have refused others before. */
  const refusal = async (id) => {
    await until(() => nodes[id].exitCode !== null);
    const line = nodes[id].log.replaceAll(/^replica \d is refused.*\n/gm, "");
    expect([nodes[id].exitCode, line]).toEqual([2, expect.stringMatching(/^.*lost (its|their) state.*\n$/)]);
    return line;
  };
  return {
    folder,
    nodes,
    keys,
    start,
    kill,
    lose,
    folderOf,
    refusal,
    succeed: (words) => succeed(words, folder),
    rebuild: (line) => rebuild(line, folder, whole),
    rebuildWithoutQuorum: (line, members) => rebuildWithoutQuorum(line, folder, whole, members),
    /** Returns the line of a replica that is in doubt, but has not exited. */
    doubtOf: (id) => eventually(() => /^this replica cannot tell.*/m.exec(nodes[id].log)[0]),
    /** Waits until the journals no longer grow. They then say how far their replicas have executed. */
    idle: () => eventually(async () => expect(sizes()).toEqual(await sleep(2500).then(sizes))),
    startsOf: (id) => startsIn(folderOf(id), id),
    /** Copies a folder, and returns a function that waits until those peers would refuse the copy. */
    copy: (id) => {
      cpSync(folderOf(id), copyOf(id), { recursive: true });
      const copied = startsIn(copyOf(id), id);
      return (...peers) =>
        eventually(() => {
          for (const peer of peers) expect(copied.covers(startsIn(folderOf(peer), peer).latestOf(id))).toBe(false);
        });
    },
    putBack: (...ids) => {
      lose(...ids);
      for (const id of ids) cpSync(copyOf(id), folderOf(id), { recursive: true });
    },
    /** Writes until each of these replicas has executed a write, so that they all remember each other. */
    write: async (...ids) => {
      const before = (await gateway.cluster()).replicas.map(({ executed }) => executed ?? 0);
      for (let round = 0; round < 5; round++)
        await eventually(async () => {
          keys.push(`k${keys.length}`);
          expect((await gateway.ask("PUT", `/v1/kv/${keys.at(-1)}`, "x")).status).toBe(200);
          const { replicas } = await gateway.cluster();
          for (const id of ids)
            expect(replicas[id].executed).toBeGreaterThan(Math.max(...ids.map((each) => before[each])));
        });
    },
    stored: () => keysAt(gateway),
    expectAllKeys: async () => expect(await keysAt(gateway)).toEqual(keys.toSorted()),
    refusalOf: (id) => (start(id), refusal(id)),
  };
};

sampled(test, ["raft", "epaxos"])("%s in memory: a rolling restart ends at the first replica", async (protocol) => {
  const lab = await labOf({ protocol, durability: "none" });
  await lab.write(0, 1, 2);
  await lab.kill(2);
  const line = await lab.refusalOf(2);
  await lab.expectAllKeys();
  await lab.rebuild(line);
  await lab.write(0, 1, 2);
  await lab.expectAllKeys();
});

sampled(test, ["multipaxos", "epaxos", "mencius", "chain"])(
  "%s: a replica without its folder forms no majority, and a snapshot makes the loss good",
  async (protocol) => {
    const lab = await labOf({ protocol });
    await lab.write(0, 1, 2);
    await lab.kill(2);
    await lab.write(0, 1);
    await lab.kill(0, 1);
    lab.lose(1);
    lab.start(2);
    await lab.nodes[2].listening();
    await lab.refusalOf(1);
    const line = await lab.refusalOf(1);
    expect(line).not.toMatch(/members|stop all/);
    lab.start(0);
    await lab.expectAllKeys();
    await lab.rebuild(line);
    await lab.write(0, 1, 2);
    await lab.kill(0);
    await lab.expectAllKeys();
  },
);

sampled(test, ["raft", "omnipaxos"])(
  "%s: a copy of a running replica is refused, and the advice replaces it with a spare that has returned empty",
  async (protocol) => {
    const lab = await labOf({ protocol, spares: 1 }, 4);
    await lab.write(0, 1, 2);
    await lab.kill(3);
    lab.lose(3);
    lab.start(3);
    const outdated = lab.copy(1);
    await lab.write(0, 1, 2);
    await outdated(0, 2);
    // The peers' records of that progress must not cause more of it.
    await lab.idle();
    await lab.kill(1);
    lab.putBack(1);
    await lab.succeed(replacementIn(await lab.refusalOf(1)));
    await lab.kill(2);
    await lab.expectAllKeys();
    await lab.kill(3);
    lab.lose(3);
    expect(await lab.refusalOf(3)).not.toMatch(/members/);
  },
);

test("with wal, peers remember no progress, which a power cut could take back", async () => {
  const lab = await labOf({ durability: "wal" });
  await lab.write(0, 1, 2);
  expect(lab.startsOf(0).all.map(({ progress }) => progress)).toEqual([0, 0, 0]);
});

const backups = {
  "running replicas": async (lab, id) => {
    const outdated = lab.copy(id);
    await lab.write(0, 1, 2);
    if (id < 2) await outdated(2);
  },
  "replicas that were stopped in turn": async (lab, id) => {
    await lab.kill(id);
    lab.copy(id);
    lab.start(id);
    await lab.write(0, 1, 2);
  },
};

sampled(test, [
  ["raft", "running replicas", 0],
  ["raft", "replicas that were stopped in turn", 1],
  ["epaxos", "running replicas", 0],
  ["multipaxos", "replicas that were stopped in turn", 0],
  ["tempo", "running replicas", 0],
])("%s: the latest of the copies of %s gives the store back, with %i spares", async (protocol, way, spares) => {
  const lab = await labOf({ protocol, spares }, 3 + spares);
  await lab.write(0, 1, 2);
  for (const id of [0, 1]) await backups[way](lab, id);
  await lab.idle();
  const copied = [...lab.keys];
  await backups[way](lab, 2);
  await lab.kill(0, 1, 2);
  lab.putBack(0, 1, 2);
  lab.start(0, 1, 2);
  const [line] = await Promise.all([lab.refusal(0), lab.refusal(1)]);
  await lab.rebuildWithoutQuorum(line, [0, 1, 2]);
  expect(await lab.stored()).toEqual(copied.toSorted());
  await lab.write(0, 1, 2);
});

/** Returns a cluster whose members begin anew, while the stopped spare has the folder with which it has served. */
const labWithStaleSpare = async () => {
  const lab = await labOf({ spares: 1 }, 4);
  await lab.write(0, 1, 2);
  await lab.succeed("members --cluster cluster.yaml replace 2 3");
  await lab.write(0, 1, 3);
  await lab.idle();
  await lab.kill(0, 1, 2, 3);
  lab.lose(0, 1, 2);
  return { lab, earlier: lab.keys.splice(0) };
};

test("a former spare's old folder ends only that spare, which serves again without it", async () => {
  const { lab } = await labWithStaleSpare();
  lab.start(0, 1, 2);
  await lab.write(0, 1, 2);
  const line = await lab.refusalOf(3);
  expect(line).toMatch(/cannot tell which side is stale/);
  await lab.write(0, 1, 2);
  renameSync(/move (\S+) away,/.exec(line)[1], lab.folderOf("former"));
  lab.start(3);
  await lab.succeed("members --cluster cluster.yaml replace 0 3");
  await lab.kill(1);
  await lab.expectAllKeys();
});

test(
  "empty members wait beside a former spare until all have started, and its line leads to its store",
  wide,
  async () => {
    const { lab, earlier } = await labWithStaleSpare();
    lab.start(3);
    await lab.nodes[3].listening();
    for (const id of [1, 0]) {
      lab.start(id);
      expect(await lab.doubtOf(id)).toMatch(/It waits .* If replica 3 is stale, stop it/);
      expect(await lab.doubtOf(id)).not.toMatch(/replace \d 3/);
    }
    lab.start(2);
    const line = await lab.refusal(3);
    await lab.write(0, 1, 2);
    await lab.rebuild(line);
    expect(await lab.stored()).toEqual(earlier.toSorted());
  },
);

test("empty members wait beside two former spares, serve says so, and once they serve no spare ends them", async () => {
  const lab = await labOf({ spares: 2 }, 5);
  await lab.write(0, 1, 2);
  for (const change of ["2 3", "1 4"]) await lab.succeed(`members --cluster cluster.yaml replace ${change}`);
  await lab.write(0, 3, 4);
  await lab.kill(0, 1, 2);
  lab.lose(0, 1, 2);
  const service = await Service.start(["--cluster", "cluster.yaml", "--id", "0,1,2", "--timeout", "60s"], lab.folder);
  onTestFinished(() => service.stop());
  const waits = /replica \d: this replica cannot tell .* It waits .* is stale, stop it and move its folder away/g;
  await eventually(() => expect(service.log.match(waits)).toHaveLength(3));
  expect(await keysAt(service)).toEqual(lab.keys.toSorted());

  await lab.kill(3, 4);
  expect((await service.ask("PUT", "/v1/kv/k-new", "x")).status).toBe(200);
  await eventually(async () => {
    const { replicas } = await service.cluster();
    for (const id of [0, 1, 2]) expect(replicas[id].executed).toBeGreaterThan(0);
  });
  lab.start(3);
  expect(await lab.doubtOf(3)).toContain("It waits");
  expect(await keysAt(service)).toEqual(["k-new"]);
});

/** Returns a service with its own replicas, which has acknowledged `keys`. */
const serviceOf = async (...flags) => {
  const folder = folderWith();
  const own = {
    folder,
    service: null,
    keys: [] as string[],
    start: async (...more) =>
      (own.service = await Service.start(["--data", "data", "--timeout", "60s", ...more], folder)),
    stop: () => own.service.stop(),
    write: async () => {
      own.keys.push(`k${own.keys.length}`);
      expect((await own.service.ask("PUT", `/v1/kv/${own.keys.at(-1)}`, "x")).status).toBe(200);
    },
    /** Stops the service when all members have executed a write, and removes these folders. */
    lose: async (...names) => {
      await eventually(async () => {
        await own.write();
        const members = (await own.service.cluster()).replicas.filter(({ member }) => member);
        expect(members.filter(({ executed }) => !(executed > 0))).toEqual([]);
      });
      await own.stop();
      for (const name of names) rmSync(join(folder, "data", name), { recursive: true });
    },
    /** A refusal may come after the service has started, if the machine is busy. */
    refusalOf: (name) => eventually(() => new RegExp(`${name}: .*lost its state.*`).exec(own.service.log)[0]),
    expectAllKeys: async () => expect(await keysAt(own.service)).toEqual(own.keys.toSorted()),
  };
  await own.start(...flags);
  onTestFinished(own.stop);
  return own;
};

sampled(test, ["raft", "omnipaxos"])(
  "%s: serve starts after each of two losses, and the advice makes both good",
  async (protocol) => {
    const own = await serviceOf("-p", protocol);
    await own.lose("replica-1");
    await own.start();
    await succeed(replacementIn(await own.refusalOf("replica 1")), own.folder);
    await own.lose("replica-2");
    await own.start();
    await own.expectAllKeys();
    await eventually(() =>
      expect(own.service.log).toMatch(/replica 1: this replica is no longer a member, and stays stopped\n/),
    );
    await rebuild(await own.refusalOf("replica 2"), own.folder, own);
    await own.service.step({ crash: 0 });
    await own.expectAllKeys();
  },
);

sampled(test, [
  ["raft", "--spares 0"],
  ["multipaxos", "--spares 1"],
  ["pbft", "--replicas 4"],
])("%s %s: serve does not start without a quorum, and names a member to save", async (protocol, flags) => {
  const own = await serviceOf("-p", protocol, ...flags.split(" "));
  await own.write();
  // A replica that is alone executes only what its journal marks as decided.
  const size = () => statSync(join(own.folder, "data/replica-2/journal")).size;
  await eventually(async () => expect(size()).toBe(await sleep(2500).then(size)));
  await own.lose("replica-0", "replica-1");
  const line = await own.start().then(
    () => own.refusalOf("replica 0"),
    ({ message }) => message,
  );
  await rebuildWithoutQuorum(line, own.folder, own, [2]);
  expect(await keysAt(own.service)).toContain("k0");
});

test("with partitions, the advice leads back to copies of a stopped cluster", wide, async () => {
  const own = await serviceOf("-p", "raft", "--partitions", "2", "--spares", "0");
  const [data, copy] = [join(own.folder, "data"), join(own.folder, "copy")];
  await own.lose();
  cpSync(data, copy, { recursive: true });
  const copied = [...own.keys];
  await own.start();
  await own.lose("replica-1");
  await own.start();
  expect(await own.refusalOf("replica 1")).toMatch(/leave it stopped\. .* put back copies of all folders/);
  await own.expectAllKeys();
  await own.stop();
  rmSync(data, { recursive: true });
  renameSync(copy, data);
  await own.start();
  await own.service.step({ crash: 0 });
  expect(await keysAt(own.service)).toEqual(copied.toSorted());
});
