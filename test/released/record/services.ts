/**
 * Lets a release write the data of a service for each protocol, and stores them with what that release restores.
 *
 *   node test/released/record/services.ts CHECKOUT FOLDER
 */
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { restoredService, sendWrites } from "../services.ts";

const [checkout, folder] = process.argv.slice(2).map((path) => resolve(path));
const { Service } = await import(pathToFileURL(join(checkout, "test/support/service.ts")).href);

for (const protocol of ["atlas", "chain", "craq", "epaxos", "mencius", "multipaxos", "omnipaxos", "raft"]) {
  const data = join(folder, protocol);
  const start = () => Service.start(["-p", protocol, "--data", data, "--set", "keep=0.01"], folder);
  let service = await start();
  // A comparison that fails makes the journals longer and leaves the state as it is.
  const pad = async (times: number, bytes: number) => {
    for (let i = 0; i < times; i++)
      await service.ask("POST", "/v1/cas/none", { expected: "x".repeat(bytes), value: "" });
  };
  const early = await sendWrites(service, "early");
  await service.ask("PUT", "/v1/kv/long", "y".repeat(100_000));
  await pad(5, 300_000);
  await sleep(1000);
  await service.stop();

  // The replicas compact their journals as they start. Replica 2 then misses so much that it is sent a snapshot.
  service = await start();
  await sendWrites(service, "compacted");
  await service.step({ crash: 2 });
  await sendWrites(service, "missed");
  await sleep(3000);
  await pad(70, 400);
  await service.step({ restart: 2 });
  await sleep(3000);
  if (["multipaxos", "omnipaxos", "raft"].includes(protocol)) {
    await service.step({ add: 3 });
    await sleep(3000);
  }
  const late = await sendWrites(service, "late");
  await sleep(1000);
  const { entries } = (await service.ask("GET", "/v1/kv?to=long")).json;
  await service.stop();

  const expected = {
    responses: [...early, ...late].map(({ status, json }) => ({ status, json })),
    entries,
    replicas: await restoredService(checkout, data),
  };
  const lines = Object.entries(expected).map(
    ([key, list]) => `  "${key}": [\n${list.map((each) => `    ${JSON.stringify(each)}`).join(",\n")}\n  ]`,
  );
  writeFileSync(join(data, "expected.json"), `{\n${lines.join(",\n")}\n}\n`);
  for (const file of globSync(join(data, "replica-*/journal"))) {
    writeFileSync(`${file}.gz`, gzipSync(readFileSync(file)));
    rmSync(file);
  }
}
