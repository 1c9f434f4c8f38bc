/** Mistakes in the expiry of the gateways' sessions. GS-1 is a bug that paxbench had. */
import type { Mutant } from "./mutant.ts";

const generations = "src/cluster/engine/generations.ts";
const shard = "src/cluster/engine/shard.ts";
const gateway = "src/extras/serve/gateway/sessions.ts";

const mutant = (id: string, what: string, file: string, find: string, replace: string, protocol = "raft"): Mutant => ({
  id,
  protocol,
  what,
  edits: [{ file, find, replace }],
  caughtBy: ["invariants", "exactlyOnce", "serializable"],
  bound: 500,
  limits: { mode: "gateways", partitions: 1 },
});

export const sessions: readonly Mutant[] = [
  mutant("GS-1", "sessions never expire", generations, "forgetBefore(client, this.#firstKept)", "find(client)"),
  mutant("GS-2", "a forgotten request is executed again", generations, "sequence < this.#firstKept", "false"),
  mutant("GS-3", "a snapshot omits the generation", shard, "this.#generations.write(writer);", ""),
  mutant("GS-4", "a renewal is not ordered with other commands", gateway, ", exclusive: true", "", "epaxos"),
  mutant(
    "GS-5",
    "a write that has expired is sent again in the current generation",
    gateway,
    "isRepeatable(operation) ? request : null",
    "request",
  ),
];
