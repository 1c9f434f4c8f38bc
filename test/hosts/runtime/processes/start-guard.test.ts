/** Connects guards through queues, with disks that sync only when the test lets them. */
import { expect, test } from "vitest";
import { firstReplicas } from "../../../../src/sdk/core/ids.ts";
import { StartGuard } from "../../../../src/hosts/runtime/processes/start-guard.ts";
import { KnownStarts } from "../../../../src/hosts/storage/starts.ts";

class Lab {
  /** The starts that each replica has made durable. */
  readonly disks;
  readonly running = new Map();
  /** Each message that has arrived, as "from>to". */
  readonly arrived = [];
  /** The replicas that have stopped, each with the spare that it was advised to use. */
  readonly stopped = [];
  isSyncing = true;
  #pending = [];
  #syncs = [];

  readonly settings;
  /** The members of each partition. */
  groups;

  constructor(replicas, { spares = 0, traitors = 0 } = {}) {
    const nodes = Array.from({ length: replicas }, (_, node) => node);
    this.settings = { nodes, firstMembers: firstReplicas(replicas - spares), traitors, hasAgents: false };
    this.groups = [this.settings.firstMembers];
    this.disks = nodes.map(() => []);
  }

  /** Starts replicas one after another. Each connects to all that run, and then sends them a message. */
  start(...replicas) {
    for (const self of replicas) {
      this.startSilently(self);
      this.broadcast(self);
    }
    return this;
  }

  startSilently(self) {
    const starts = new KnownStarts(self);
    for (const start of this.disks[self]) starts.add(start);
    this.disks[self] = [...this.disks[self], starts.draw()];
    const forgotten = (_, spare) => {
      this.stopped.push([self, spare]);
      this.kill(self);
    };
    const guard = new StartGuard(
      { ...this.settings, self, members: () => this.groups, forgotten, refused() {} },
      { frames: (to) => ({ push: (bytes) => this.#send(self, to, bytes) }), flushTo() {}, lose() {} },
      { linked() {}, received: (from) => this.arrived.push(`${from}>${self}`) },
    );
    const remember = (start, remembered) => {
      starts.add(start);
      this.#syncs.push(() => {
        this.disks[self] = [...this.disks[self], start];
        remembered();
      });
    };
    const others = [...this.running];
    this.running.set(self, guard);
    for (const [peer, other] of others) {
      other.linked(self, true);
      guard.linked(peer, true);
    }
    guard.begin({ starts, remember });
    this.settle();
  }

  broadcast(from) {
    this.running.get(from)?.beforeMessage();
    for (const to of this.running.keys()) if (to !== from) this.#send(from, to, Uint8Array.of(0));
    this.settle();
  }

  kill(...replicas) {
    for (const replica of replicas) {
      this.running.delete(replica);
      // What it has sent still arrives.
      for (const other of this.running.values()) this.#pending.push(() => other.linked(replica, false));
    }
    this.settle();
    return this;
  }

  settle() {
    for (;;) {
      const step = this.#pending.shift() ?? (this.isSyncing ? this.#syncs.shift() : undefined);
      if (step === undefined) return;
      step();
    }
  }

  #send(from, to, bytes) {
    const receiver = this.running.get(to);
    if (this.running.has(from))
      this.#pending.push(() => this.running.get(to) === receiver && receiver?.received(from, bytes, 0, bytes.length));
  }

  get up() {
    return [...this.running.keys()].sort((a, b) => a - b);
  }
}

test("an empty replica stops at each start, and none of its messages arrives", () => {
  const lab = new Lab(3).start(0, 1, 2).kill(1);
  lab.disks[1] = [];
  lab.arrived.length = 0;
  lab.start(1, 1, 1);
  expect([lab.up, lab.stopped.length, lab.arrived]).toEqual([[0, 2], 3, []]);
  expect(lab.running.get(0).refuses(1)).toBe(true);
});

test("an old copy stops, however many starts it has made since", () => {
  const lab = new Lab(3).start(0, 1, 2).kill(1);
  const copy = lab.disks[1];
  lab.start(1).kill(1);
  lab.disks[1] = copy;
  expect(lab.start(1, 1, 1, 1).up).toEqual([0, 2]);
});

test("peers remember a replica across their own restarts, and one is enough to stop it", () => {
  const lab = new Lab(3).start(0, 1, 2).kill(0, 1, 2);
  lab.disks[1] = [];
  expect(lab.start(2, 1).up).toEqual([2]);
});

test("replicas with their disks restart in any order, also after a peer has missed several starts", () => {
  const lab = new Lab(3).start(0, 1).start(2).kill(2, 1).start(1).kill(1).start(1, 2).kill(0, 1, 2).start(2, 0, 1);
  expect([lab.up, lab.stopped]).toEqual([[0, 1, 2], []]);
});

test("a message waits until its sender's start is durable", () => {
  const lab = new Lab(2).start(0);
  lab.isSyncing = false;
  lab.start(1);
  expect(lab.arrived).toEqual([]);
  lab.isSyncing = true;
  lab.settle();
  expect(lab.arrived).toEqual(["1>0"]);
});

test("a replica that has sent nothing may return empty, and one that has may not", () => {
  const lab = new Lab(4, { spares: 1 }).start(0, 1, 2);
  for (const start of ["startSilently", "start"]) {
    lab[start](3);
    expect(lab.up).toContain(3);
    lab.kill(3).disks[3] = [];
  }
  expect(lab.start(3).stopped).toEqual([[3, null]]);
});

test("after a start with the wrong folder, a replica returns with the right one, also to a peer that never knew it", () => {
  const lab = new Lab(3).start(0, 1).kill(1).start(2);
  const right = lab.disks[1];
  lab.disks[1] = [];
  lab.start(1).disks[1] = right;
  expect(lab.start(1).up).toEqual([0, 1, 2]);
  expect(lab.running.get(0).refuses(1)).toBe(false);
});

test("the advice names the first spare that is unused", () => {
  const lab = new Lab(5, { spares: 2 }).start(0, 1, 2).kill(1);
  lab.disks[1] = [];
  expect(lab.start(1, 3, 1, 4, 1).stopped.map(([, spare]) => spare)).toEqual([3, 4, null]);
});

test("the advice names a spare that has replaced the replica in only some partitions", () => {
  const lab = new Lab(4, { spares: 1 }).start(0, 1, 2, 3).kill(1);
  lab.disks[1] = [];
  lab.groups = [0b1101, 0b0111];
  lab.start(1).groups = [0b1101, 0b1101];
  expect(lab.start(1).stopped.map(([, spare]) => spare)).toEqual([3, null]);
});

test.each([
  ["accepts", "no", (lab) => lab.running.get(1).beforeMessage(), [1, 3]],
  ["refuses", "a", (lab) => lab.broadcast(1), [3]],
])("a spare %s the right folder after a wrong start that sent it %s message", (_, __, send, up) => {
  const lab = new Lab(4, { spares: 1 }).start(0, 1, 2).kill(0, 1, 2);
  const right = lab.disks[1];
  lab.disks[1] = [];
  lab.startSilently(3);
  lab.startSilently(1);
  send(lab);
  lab.settle();
  lab.kill(1).disks[1] = right;
  expect(lab.start(1).up).toEqual(up);
});

test("a folder of an earlier cluster stops its replica, and no other", () => {
  const earlier = new Lab(3).start(0, 1, 2);
  const lab = new Lab(3).start(0, 1, 2).kill(2);
  lab.disks[2] = earlier.disks[2];
  expect(lab.start(2).up).toEqual([0, 1]);
});

test("a traitor that claims to remember other starts stops no replica, but two witnesses do", () => {
  const lab = new Lab(4, { traitors: 1 }).start(0, 1, 2, 3);
  for (let number = 1; number <= 3; number++) {
    lab.kill(3).disks[3].push(...[0, 1, 2].map((replica) => ({ replica, number })));
    expect(lab.start(3).up).toEqual(expect.arrayContaining([0, 1, 2]));
  }
  lab.kill(3, 1).disks[1] = [];
  expect(lab.start(1).up).toEqual([0, 2]);
});
