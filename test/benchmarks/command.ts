/**
 * What an operation costs without a transport, and how that grows: `npm run bench -- command [PROTOCOL…]`. CPU time is
 * that of the thread, as the median of several intervals, so other programs affect it little. Messages and bytes are
 * those between replicas.
 */
import { protocolSets } from "../../src/hosts/plugins/protocol-sets.ts";
import { memoryCluster } from "../support/memory-cluster.ts";

/** ms: so long that CPU time is known to 3 % where the kernel counts it in ticks of 4 ms. */
const stretch = 150;
const stretches = 9;
/** Operations before it is measured: code is compiled by then. */
const warmUp = 40_000;

interface Point {
  readonly replicas: number;
  readonly valueBytes: number;
  readonly clients: number;
}

const usual: Point = { replicas: 3, valueBytes: 16, clients: 1020 };
const points: readonly Point[] = [
  ...[3, 5, 7, 9].map((replicas) => ({ ...usual, replicas })),
  ...[256, 4096, 16_384].map((valueBytes) => ({ ...usual, valueBytes })),
  ...[3, 30, 9999].map((clients) => ({ ...usual, clients })),
];

interface Cost {
  /** µs, messages and bytes per operation. */
  readonly cpu: number;
  readonly messages: number;
  readonly bytes: number;
}

const costOf = async (protocol: string, { replicas, valueBytes, clients }: Point): Promise<Cost> => {
  const cluster = await memoryCluster({ protocol, replicas, clients, options: { valueBytes: String(valueBytes) } });
  cluster.serve(warmUp);
  cluster.measure();
  const cpu: number[] = [];
  for (let i = 0; i < stretches; i++) {
    const [cpuBefore, before, began] = [process.threadCpuUsage(), cluster.completed, performance.now()];
    while (performance.now() - began < stretch) cluster.serve(1000);
    const { user, system } = process.threadCpuUsage(cpuBefore);
    cpu.push((user + system) / (cluster.completed - before));
  }
  const { messages, bytes, completed } = cluster.stop();
  return {
    cpu: cpu.toSorted((a, b) => a - b)[Math.floor(stretches / 2)]!,
    messages: messages / completed,
    bytes: bytes / completed,
  };
};

const named = process.argv.slice(2);
console.log("CPU µs, messages and bytes per operation: replicas, clients and ledger together, without a transport");
const names = named.length > 0 ? named : ["floor", ...protocolSets.get("all")!];
const costs = names.map((): Cost[] => []);
// Point by point, so that protocols meet nearly the same machine.
for (const point of points) for (const [i, name] of names.entries()) costs[i]!.push(await costOf(name, point));
for (const [i, name] of names.entries()) {
  console.log(`\n${name.padEnd(12)}replicas  value bytes  clients       µs  messages     bytes`);
  for (const [place, point] of points.entries()) {
    const { cpu, messages, bytes } = costs[i]![place]!;
    const cells = [
      [point.replicas, 20],
      [point.valueBytes, 13],
      [point.clients, 9],
      [cpu.toFixed(2), 9],
      [messages.toPrecision(3), 10],
      [Math.round(bytes), 10],
    ] as const;
    console.log(cells.map(([value, width]) => String(value).padStart(width)).join(""));
  }
}
