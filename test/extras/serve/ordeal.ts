/** Clients and subscribers of a service while its leader is killed and cut off, and then all of it. Their histories are checked. */
import { setTimeout as sleep } from "node:timers/promises";
import { checkLinearizability, checkStreams, kv, readHistory } from "paxbench/check";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { until } from "../../support/cluster.ts";
import { Service, Subscriber } from "../../support/service.ts";

/** Waits for `each` answers between two faults, and returns the verdicts. */
export const ordeal = async (args, folder, { clients, subscribers, each, think, nodeOptions = [], meanwhile }) => {
  let service = await Service.start(args, folder, nodeOptions);
  const history = [];
  const acknowledged = [];
  let answered = 0;
  let isOver = false;

  /** As a careful client does: the same request with the same key, until it has an answer. */
  const insist = async (method, path, body, key) => {
    for (;;) {
      const answer = await service.ask(method, path, body, { "Idempotency-Key": key }).catch(() => null);
      if (answer !== null && answer.status < 500) return answer;
      await sleep(50);
    }
  };
  const operate = async (process, name, random) => {
    const key = `k${random.below(4 * clients)}`;
    const f = ["read", "write", "swap", "publish", "increment"][random.below(5)];
    if (f === "increment" || f === "publish") {
      const [path, body] = f === "publish" ? ["/v1/topics/t", name] : ["/v1/increment/count"];
      const { json } = await insist("POST", path, body, name);
      const event =
        f === "publish" ? { key: "t", what: `message ${name}` } : { key: "count", what: `put ${json.value}` };
      return acknowledged.push({ revision: json.revision, ...event });
    }
    history.push({ process, type: "invoke", f, key, value: f === "read" ? null : name });
    const [method, route] = { read: ["GET", "kv"], write: ["PUT", "kv"], swap: ["POST", "swap"] }[f];
    const { json } = await insist(method, `/v1/${route}/${key}`, f === "read" ? undefined : name, name);
    history.push({
      process,
      type: "ok",
      f,
      key,
      value: { read: json.value ?? null, write: name, swap: json.previous }[f],
    });
    return f === "read" || acknowledged.push({ revision: json.revision, key, what: `put ${name}` });
  };
  const work = async (process) => {
    const random = createRandom(1, `client ${process}`);
    for (let count = 0; ; count++) {
      await operate(process, `${process}.${count}`, random);
      answered++;
      if (isOver) return;
      await sleep(think);
    }
  };
  const kinds = [
    ["/v1/watch", ({ key }) => key !== "t"],
    ["/v1/watch?prefix=k1", ({ key }) => key.startsWith("k1")],
    ["/v1/topics/t", ({ key }) => key === "t"],
  ];
  const subscriptions = Array.from({ length: subscribers }, (_, i) => {
    const [path, wants] = kinds[i % 3];
    return new Subscriber(`subscriber ${i}`, i % 2 === 0 ? "sse" : "ws", () => service.url + path, wants);
  });
  const goOn = async () => {
    const before = answered;
    await until(() => answered >= before + each);
    await meanwhile?.(service);
  };
  const busiest = async () => {
    const { leader, replicas } = await service.cluster();
    return replicas[leader ?? 0];
  };

  try {
    const working = Array.from({ length: clients }, (_, process) => work(process));
    await goOn();
    const killed = await busiest();
    process.kill(killed.process.pid, "SIGKILL");
    await goOn();
    await until(async () => {
      const { reachable, process: now } = (await service.cluster()).replicas[killed.replica];
      return reachable && now.pid !== killed.process.pid;
    });
    await service.step({ isolate: (await busiest()).replica });
    for (const subscription of subscriptions) subscription.reconnect();
    await goOn();
    await service.step({ heal: "all" });
    await goOn();
    for (const { process: each } of (await service.cluster()).replicas) process.kill(each.pid, "SIGKILL");
    await service.stop("SIGKILL");
    service = await Service.start(args, folder, nodeOptions);
    await goOn();
    isOver = true;
    await Promise.all(working);

    const last = [
      { op: "put", key: "k1 end", value: "" },
      { op: "publish", topic: "t", value: "" },
    ];
    const { revision } = (await insist("POST", "/v1/txn", { do: last }, "end")).json;
    await until(() => subscriptions.every(({ upTo }) => upTo >= revision - 1));
    const increments = acknowledged.filter(({ key }) => key === "count").length;
    return {
      answered,
      linearizable: checkLinearizability(readHistory(history), kv).linearizable,
      // Each answered write has one revision, and no other has any.
      exactlyOnce:
        revision === acknowledged.length + 2 &&
        (await insist("GET", "/v1/kv/count", undefined, "count")).json.value === String(increments),
      streams: checkStreams(acknowledged, subscriptions),
      exitCode: await service.stop(),
    };
  } finally {
    isOver = true;
    for (const subscription of subscriptions) subscription.end();
    await service.stop();
  }
};
