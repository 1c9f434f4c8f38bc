/** Clients learn the members from replicas: what each side does for it. */
import {
  defineProtocol,
  defineWorkload,
  firstReplicas,
  membersOf,
  replicaSetOf,
  uint,
  union,
  type Command,
} from "paxbench";
import { describe, expect, test } from "vitest";
import { Reader, Writer } from "../../../../src/sdk/core/bytes.ts";
import { firstOperator } from "../../../../src/hosts/runtime/client-numbers.ts";
import { ClientsHost } from "../../../../src/hosts/runtime/node/clients-host.ts";
import { phase } from "../../../../src/hosts/runtime/node/phase.ts";
import { LiveNode } from "../../../../src/hosts/runtime/node/live-node.ts";
import type { Report } from "../../../../src/hosts/runtime/node/reports.ts";
import { FrameQueue, FrameSplitter } from "../../../../src/hosts/transport/frames.ts";
import { readNotice, readReply, writeMembers, type Members } from "../../../../src/sdk/core/replies.ts";
import { settingsWith } from "../fixtures/settings.ts";

const nothing = (): void => {};
const settings = settingsWith({ replicas: 5, spares: 2, clientsPerSite: 1, loads: 1 });

describe("clients", () => {
  const reads = defineWorkload({
    name: "reads",
    summary: "",
    source: "",
    options: {},
    create: () => ({ next: () => ({ operation: { type: "get", key: "x" }, shared: false }) }),
  });

  /** Of sites 0, 1 and 2, each with a request open. */
  const started = (known?: Members) => {
    const sent: string[] = [];
    const runtime = { now: 0, cpu: 0, reaches: () => true, report: nothing, progressed: nothing };
    const host = new ClientsHost(
      runtime,
      0,
      settings,
      reads,
      (to, { client, sequence }) => {
        sent.push(`${client}.${sequence} to ${to}`);
        return 0;
      },
      [],
      known,
    );
    host.enter(phase.warmUp);
    runtime.now = 1_000_000;
    host.timers.fire(runtime.now, (timer) => host.timer(timer));
    const hear = (notices: Members): void => {
      const writer = new Writer();
      writeMembers(writer, notices);
      host.receive(0, writer.bytes, 0, writer.length);
    };
    return { host, hear, take: () => sent.splice(0).sort() };
  };

  test("turn to the members that there are, with the same request, and do not turn back for older news", () => {
    const { host, hear, take } = started();
    expect(take()).toEqual(["0.0 to 0", "1.0 to 1", "2.0 to 2"]);
    const latest = { members: replicaSetOf([2, 4]), changes: 2 };
    hear(latest);
    expect(take()).toEqual(["0.0 to 2", "1.0 to 2"]);
    hear({ members: replicaSetOf([0, 1]), changes: 1 });
    expect(take()).toEqual([]);
    expect(host.members).toEqual(latest);
  });

  test("of the next run begin with the members that those before had heard of", () => {
    const { take } = started({ members: replicaSetOf([3]), changes: 5 });
    expect(take()).toEqual(["0.0 to 3", "1.0 to 3", "2.0 to 3"]);
  });
});

describe("a replica", () => {
  const messages = union({ none: { uint } });
  /** Decides alone, at once. */
  const alone = defineProtocol({
    name: "alone",
    title: "",
    summary: "",
    papers: [],
    messages,
    records: messages,
    timers: [],
    options: {},
    changesMembers: true,
    create: (_, effects) => ({
      restore: nothing,
      start: nothing,
      onRequest: (command: Command) => effects.execute(command),
      onMessage: nothing,
      onTimer: nothing,
      status: () => ({}),
    }),
  });

  const started = () => {
    const reports: Report[] = [];
    const queues = Array.from({ length: 7 }, () => new FrameQueue());
    const runtime = {
      now: 0,
      cpu: 0,
      reaches: () => true,
      report: (report: Report) => void reports.push(report),
      progressed: nothing,
      frames: (to: number) => queues[to]!,
    };
    const host = new LiveNode(runtime, 0, { ...settings, loads: 2 }, [alone]);
    host.start();
    /** Returns the lists of members that were sent to the node since the last call. */
    const notices = (node: number): (readonly number[])[] => {
      const seen: (readonly number[])[] = [];
      new FrameSplitter().push(queues[node]!.takeAll(), (bytes, start, end) => {
        const reader = new Reader(bytes, start, end);
        if (readReply(reader) === null) seen.push(membersOf(readNotice(reader).members));
      });
      return seen;
    };
    return { host, notices, reported: () => reports.splice(0) };
  };

  const change = { client: firstOperator, sequence: 0, members: replicaSetOf([1, 4]) };

  test("answers an operator once the members are as wanted, and tells all loads", () => {
    const { host, notices, reported } = started();
    host.onMembersRequest(change);
    expect(reported()).toEqual([
      { type: "members", members: firstReplicas(3), changes: 0, reaches: replicaSetOf([1, 2, 3, 4]) },
      { type: "members", members: change.members, changes: 1 },
      { type: "answered", client: change.client, sequence: 0, result: { ok: true, results: [] } },
    ]);
    expect([notices(5), notices(6)]).toEqual([[[1, 4]], [[1, 4]]]);
    // Asked again, it changes nothing again.
    host.onMembersRequest(change);
    expect(reported().map(({ type }) => type)).toEqual(["members", "answered"]);
    expect(notices(5)).toEqual([]);
  });

  test("tells a load that connects, if they have changed", () => {
    const { host, notices } = started();
    host.linked(5, true);
    expect(notices(5)).toEqual([]);
    host.onMembersRequest(change);
    notices(5);
    host.linked(5, false);
    host.linked(5, true);
    expect([notices(5), notices(6)]).toEqual([[[1, 4]], [[1, 4]]]);
  });
});
