/** A backup arrives in parts, and is saved only if those add up to what the replica has described. */
import { expect, test } from "vitest";
import { partBytes } from "../../../src/extras/serve/backup/calls.ts";
import { saveReplica } from "../../../src/extras/serve/backup/save.ts";
import { digestOf } from "../../../src/hosts/runtime/node/taken-backups.ts";

const backup = new Uint8Array(partBytes + 100).fill(7);

/** The replica describes `backup`, and sends the parts of `sent`. */
const savedFrom = (sent) => {
  const taken = { size: backup.length, digest: digestOf(backup), commands: 1, isEmpty: false, isRestoring: false };
  const askForBackup = async (_, { start, end }) => ({ ...taken, bytes: sent.subarray(start, end) });
  return saveReplica({ links: { isLinked: () => true }, store: { questions: { askForBackup } } }, 0, () => {});
};

test("the parts are joined", async () => {
  expect(digestOf((await savedFrom(backup)).backup)).toBe(digestOf(backup));
});

test.each([
  ["differs", backup.with(partBytes, 8)],
  ["is short", backup.subarray(1)],
])("nothing is saved if the last part %s", async (_, sent) => {
  await expect(savedFrom(sent)).rejects.toThrow("--id 0");
});
