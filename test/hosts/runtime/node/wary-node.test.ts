/** No frame of a traitor may stop a correct node or a load generator, or make them act in another's name. */
import { expect, test } from "vitest";
import { Writer } from "../../../../src/sdk/core/bytes.ts";
import { parseOptions } from "../../../../src/sdk/core/option.ts";
import { createRandom } from "../../../../src/sdk/core/random.ts";
import { writeRequest } from "../../../../src/sdk/core/request.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../../../src/hosts/plugins/modules.ts";
import { ClientsHost } from "../../../../src/hosts/runtime/node/clients-host.ts";
import { freshKeys } from "../../../../src/hosts/runtime/node/keys.ts";
import { loadLearners } from "../../../../src/hosts/runtime/node/learners.ts";
import { phase } from "../../../../src/hosts/runtime/node/phase.ts";
import { programOf } from "../../../../src/hosts/runtime/node/settings.ts";
import { createNode } from "../../../../src/hosts/runtime/node/wary-node.ts";
import { FrameQueue } from "../../../../src/hosts/transport/frames.ts";
import { agentPrefix } from "../../../../src/hosts/transport/group-prefix.ts";
import { writeMembers, writeReply } from "../../../../src/sdk/core/replies.ts";
import { settingsWith } from "../fixtures/settings.ts";

const url = resolvePlugin("protocol", "pbft", ".");
const pbft = await loadProtocol(url);
const program = programOf(url, pbft, parseOptions("pbft", pbft.options, new Map()), 4);
const plain = settingsWith({ ...program, protocolOptions: program.options, replicas: 4, clientsPerSite: 1 });
const partitioned = { ...plain, partitioning: { splits: ["m"], spread: true, managers: 4 }, manager: program };

const runtimeWith = (reports) => ({
  now: 0,
  cpu: 0,
  completed: 0,
  reaches: () => true,
  frames: () => new FrameQueue(),
  report: (report) => reports.push(report),
  progressed(completed) {
    this.completed = completed;
  },
});

const send = (role, from: number, write: (writer: Writer) => void): void => {
  const writer = new Writer();
  write(writer);
  role.receive(from, writer.copy(), 0, writer.length);
};

/** Small bytes and the reserved ones get past the first checks. */
const sendGarbage = (role, from: number): void => {
  const random = createRandom(1, "garbage");
  const byte = (): number => [random.below(3), random.below(256), 254, 255][random.below(4)];
  for (let left = 1000; left > 0; left--)
    send(role, from, (writer) => writer.raw(Uint8Array.from({ length: random.below(12) }, byte)));
};

const startedNode = (settings, reports) => {
  const node = createNode(runtimeWith(reports), 0, { ...settings, nodeKeys: freshKeys(12)[0] }, [pbft, pbft]);
  node.start();
  return node;
};

test.each([plain, partitioned])("a node drops and counts garbage (%#)", (settings) => {
  const reports = [];
  const node = startedNode(settings, reports);
  sendGarbage(node, 3);
  node.endTurn();
  node.enter(phase.stop);
  const drops = reports.filter(({ type, from }) => type === "dropped" && from === 3);
  expect(drops).toHaveLength(2);
  expect(drops[1].messages).toBeGreaterThan(900);
});

test("a node takes no request that a peer makes in a client's name", () => {
  const reports = [];
  send(startedNode(partitioned, reports), 3, (writer) => {
    writer.raw(Uint8Array.of(agentPrefix, 0, 0));
    writeRequest(writer, { client: 3, sequence: 0, operation: { type: "get", key: "a" } });
  });
  expect(reports.at(-1)).toMatchObject({ type: "dropped", reason: expect.stringContaining("agent") });
});

test("a load generator ignores garbage and notices, and needs the replies of two replicas", async () => {
  const runtime = runtimeWith([]);
  const requests = [];
  const [workload, learners] = await Promise.all([loadWorkload(plain.workload), loadLearners(plain)]);
  const host = new ClientsHost(runtime, 0, plain, workload, (_, request) => requests.push(request), learners);
  host.enter(phase.prepare);
  host.enter(phase.warmUp);
  host.timer(0);
  sendGarbage(host, 3);
  send(host, 3, (writer) => writeMembers(writer, { members: 8, changes: 1 }));
  const completedAfter = (from: number): number => {
    send(host, from, (writer) => writeReply(writer, { ...requests[0], result: { ok: true, value: null } }));
    host.endTurn();
    return runtime.completed;
  };
  expect(host.members.changes).toBe(0);
  expect([3, 3, 1].map(completedAfter)).toEqual([0, 0, 1]);
});
