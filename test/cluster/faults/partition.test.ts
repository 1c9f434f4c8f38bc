import { expect, test } from "vitest";
import { replicaSetOf } from "../../../src/sdk/core/ids.ts";
import { bandsOf } from "../../../src/cluster/faults/bands.ts";
import { Injector } from "../../../src/cluster/faults/injector.ts";
import { Layout } from "../../../src/cluster/group/layout.ts";

/** Returns the links of four replicas after the faults, and the last fault as it was recorded. Replica 1 leads. */
const after = (...faults) => {
  const links = new Map();
  const events = [];
  const injector = new Injector({
    layout: new Layout({ replicas: 4, initialLeader: 0 }),
    groups: [{ nodes: [0, 1, 2, 3], leader: 1, wantedMembers: replicaSetOf([0, 1, 2, 3]) }],
    impair: (from, to, change) => links.set(`${from}${to}`, { ...links.get(`${from}${to}`), ...change }),
    healLink: (from, to) => links.delete(`${from}${to}`),
    healMachines: () => {},
    injecting: (fault) => events.push(fault),
    injected: () => {},
  });
  for (const fault of faults) injector.inject(fault);
  const all = [0, 1, 2, 3].flatMap((from) => [0, 1, 2, 3].filter((to) => to !== from).map((to) => `${from}${to}`));
  return { links, standing: all.filter((link) => links.get(link)?.cut !== true).join(" "), last: events.at(-1) };
};
const partition = (...groups) => ({ type: "partition", groups });

test("groups reach only themselves, and the replicas without a group are one more", () => {
  expect(after(partition([0, 1], [2], [3])).standing).toBe("01 10");
  expect(after(partition([0, 3]))).toMatchObject({ standing: "03 12 21 30", last: partition([0, 3], [1, 2]) });
});

test("a word takes its replica out of the group that has its number", () => {
  expect(after(partition([0, 1, 2], ["leader"])).last).toEqual(partition([0, 2], [1], [3]));
});

test("a partition replaces the one before it, and heal ends it", () => {
  const faults = [partition([0, 1]), partition([0, 2])];
  expect(after(...faults).standing).toBe("02 13 20 31");
  expect(after(...faults, { type: "heal" }).links.size).toBe(0);
  const events = [...faults, { type: "heal" }].map((fault, at) => ({ at, fault }));
  expect(bandsOf(events, 4, 100).map(({ until }) => until)).toEqual([1, 2, 2]);
});

test("a later partition leaves what other steps did to a link", () => {
  const others = [
    { type: "cut", from: 0, to: 2 },
    { type: "delay", from: 1, to: 3, extra: 5 },
  ];
  const { standing, links } = after(partition([0, 1]), ...others, partition([0, 2]));
  expect([standing, links.get("13")]).toEqual(["13 20 31", { delay: 5 }]);
});
