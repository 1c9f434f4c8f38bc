/** A service starts on each kind of released store. stores.test.ts compares the contents of all. */
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { folderWith } from "../support/saved.ts";
import { Service } from "../support/service.ts";
import { serve, unpack, linesOf } from "./stores.ts";
import { sampled } from "../support/wide.ts";

/** Each of these has a format, or a version of one, that no other service reads. */
const kept = [
  ["formats/call-2", "plain"],
  ["0.4.0/stores/etcd", "plain"],
  ["0.4.0/stores/etcd", "compacted"],
  ["0.4.0/stores/interrupted", "plain"],
  ["0.4.0/stores/machine", "compacted"],
  ["0.4.0/stores/ranges", "compacted"],
];
/** services.system.test.ts serves the other protocols. */
const others = [
  ["formats/call-2", "compacted"],
  ["0.4.0/stores/interrupted", "compacted"],
  ["0.4.0/stores/pbft", "plain"],
  ["0.4.0/stores/tempo", "plain"],
  ["0.4.0/stores/swiftpaxos", "compacted"],
  ["0.6.0/stores/etcd", "plain"],
];

sampled(it, [...kept, ...others], (row) => kept.includes(row))(
  "%s, %s: the service repeats every response, and takes a write",
  async (name, form) => {
    const folder = folderWith();
    unpack(join(import.meta.dirname, name), form, folder);
    const { service, send } = await serve(Service, folder, name.endsWith("etcd"));
    onTestFinished(async () => void (await service.stop()));
    for (const { request, response } of linesOf(name, "told.jsonl")) {
      // A sentence may change, and a response may gain an ETag.
      delete response.json?.message;
      if (response.etag === null) delete response.etag;
      expect({ request, response: await send(request) }).toMatchObject({ request, response });
    }
    expect(await send(["PUT", "/v1/kv/zoe", "new"])).toMatchObject({ status: 200 });
  },
);
