/**
 * A Node server that answers each request of its clients and does nothing else. Each client has its own connection, so a
 * request costs one read and one write, which no replica can avoid. The server and its closed-loop clients are a process each.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { writeSync } from "node:fs";
import { connect, createServer, Socket, type AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { sliceLength, type Slices } from "../../src/hosts/runtime/coordinator/time-slices.ts";
import { phase, type Phase } from "../../src/hosts/runtime/node/phase.ts";
import { millisecond } from "../../src/sdk/core/ids.ts";

const host = "127.0.0.1";
const [requestBytes, replyBytes] = [40, 16];
const buffer = new Uint8Array(2 ** 16);

/** Both ends bypass Node's streams, as the replicas do. */
type WithHandle = Socket & { _handle: { fd: number } | null };

const serve = async (): Promise<void> => {
  let answered = 0;
  const waiting: number[] = [];
  // Like a replica, it replies at the end of a turn.
  const endTurn = (): void => {
    answered += waiting.length;
    for (const fd of waiting.splice(0)) writeSync(fd, buffer, 0, replyBytes);
  };
  const server = createServer({ pauseOnConnect: true, noDelay: true }, (accepted) => {
    const handle = (accepted as WithHandle)["_handle"]!;
    const { fd } = handle;
    (accepted as WithHandle)["_handle"] = null;
    accepted.destroy();
    const callback = (): boolean => {
      if (waiting.push(fd) === 1) setImmediate(endTurn);
      return true;
    };
    new Socket({ handle, onread: { buffer, callback } } as object).on("error", () => {});
  });
  await once(server.listen({ host, port: 0, backlog: 4096 }), "listening");
  process.send!((server.address() as AddressInfo).port);
  process.on("message", () => {
    const { user, system } = process.cpuUsage();
    process.send!([user + system, answered]);
  });
};

const load = async (port: number, clients: number): Promise<void> => {
  const requests: (() => boolean)[] = [];
  while (requests.length < clients) {
    let fd = -1;
    const request = (): boolean => writeSync(fd, buffer, 0, requestBytes) > 0;
    const socket = connect({ host, port, noDelay: true, onread: { buffer, callback: request } });
    await once(socket, "connect");
    fd = (socket as WithHandle)["_handle"]!.fd;
    requests.push(request);
  }
  process.send!("connected");
  await once(process, "message");
  for (const request of requests) request();
};

/** Resolves to the server's CPU time per request, in µs. Times are in ms. */
export const echo = async (clients: number, warmup: number, duration: number, slices: Slices): Promise<number> => {
  const server = fork(import.meta.filename);
  const [port] = await once(server, "message");
  const generator = fork(import.meta.filename, [String(port), String(clients)]);
  const reading = async (): Promise<[cpu: number, answered: number]> => {
    server.send("report");
    return (await once(server, "message"))[0];
  };
  const runFor = async (stage: Phase, length: number): Promise<void> => {
    for (let used = 0; used < length; used += sliceLength / millisecond) {
      await slices.next(stage);
      generator.kill("SIGCONT");
      await sleep(sliceLength / millisecond);
      generator.kill("SIGSTOP");
    }
  };
  try {
    await once(generator, "message");
    generator.kill("SIGSTOP");
    generator.send("start");
    await runFor(phase.warmUp, warmup);
    const before = await reading();
    await runFor(phase.measure, duration);
    const after = await reading();
    return (after[0] - before[0]) / (after[1] - before[1]);
  } finally {
    for (const child of [generator, server]) child.kill("SIGKILL");
  }
};

if (process.argv[1] === import.meta.filename) {
  const [port, clients] = process.argv.slice(2).map(Number);
  process.on("disconnect", () => process.exit());
  await (port === undefined ? serve() : load(port, clients!));
}
