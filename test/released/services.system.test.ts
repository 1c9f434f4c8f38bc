/** The data of services that paxbench 0.3.0 ran open whole: journals, snapshots and idempotency keys. */
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { folderWith } from "../support/saved.ts";
import { Service } from "../support/service.ts";
import { restoredService, sendWrites } from "./services.ts";
import { gunzipJournals } from "./stores.ts";
import { rowsWith, sampled } from "../support/wide.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));
const stored = fileURLToPath(new URL("0.3.0/services/", import.meta.url));
const protocols = readdirSync(stored);

const unpacked = (protocol: string) => {
  const data = folderWith();
  cpSync(join(stored, protocol), data, { recursive: true });
  gunzipJournals(data);
  return { data, expected: JSON.parse(readFileSync(join(data, "expected.json"), "utf8")) };
};

it.each(protocols)("%s: every replica restores what it restored then", async (protocol) => {
  const { data, expected } = unpacked(protocol);
  expect(await restoredService(root, data)).toEqual(expected.replicas);
});

sampled(
  it,
  protocols,
  rowsWith("raft"),
)("%s: the service starts and recognizes retried requests", async (protocol) => {
  const { data, expected } = unpacked(protocol);
  const service = await Service.start(["--data", data, "--timeout", "60s"], data);
  onTestFinished(async () => void (await service.stop()));

  // The early requests are remembered in the snapshots, and the late ones are replayed from the journals.
  const retried = [...(await sendWrites(service, "early")), ...(await sendWrites(service, "late"))];
  expect(retried).toMatchObject(expected.responses);
  expect(retried.map(({ headers }) => headers.get("Idempotent-Replayed"))).toEqual(retried.map(() => "true"));
  const other = await service.ask("PUT", "/v1/kv/early", "other", { "Idempotency-Key": "early-0" });
  expect(other.json.error).toBe("idempotency-key-reused");
  expect((await service.ask("GET", "/v1/kv?to=long")).json.entries).toEqual(expected.entries);
  expect((await service.ask("PUT", "/v1/kv/new", "1")).json.revision).toBe(expected.replicas[0].revision + 1);
  // The clients of such a store may depend on plain revisions.
  expect((await service.ask("GET", "/v1/kv/new")).headers.get("ETag")).toBe(`"${expected.replicas[0].revision + 1}"`);
});
