/** Mistakes in the state machine behind etcd's API: in leases (EL), in the history that watches read (EW), in locks (EK), and in the quota (EQ). */
import type { Mutant } from "./mutant.ts";

const [state, revisions, execution] = ["state", "revisions", "execution"].map(
  (name) => `src/cluster/machines/etcd/${name}.ts`,
) as [string, string, string];

const mutant = (id: string, what: string, file: string, find: string, replace: string): Mutant => ({
  id,
  protocol: "raft",
  what,
  edits: [{ file, find, replace }],
  caughtBy: ["linearizable", "converged"],
  bound: 600,
});

export const etcd: readonly Mutant[] = [
  mutant(
    "EL-1",
    "an expiry ends a lease that has been renewed since",
    state,
    "this.#leases.get(request.id)?.stamp === request.stamp",
    "this.#leases.has(request.id)",
  ),
  mutant(
    "EL-2",
    "a keep-alive leaves the stamp of its lease as it is",
    state,
    "{ ...found, stamp: ++this.#stamps }",
    "found",
  ),
  mutant(
    "EL-3",
    "a snapshot omits the counter of stamps, so an old expiry can match a new stamp",
    state,
    "state?.stamps ?? 0",
    "0",
  ),
  mutant(
    "EL-4",
    "the keys of a lease are not attached again after a snapshot",
    state,
    "this.#leases.get(id)?.keys.add(key);",
    "void [id, key];",
  ),
  mutant(
    "EL-5",
    "a key that is put with another lease also ends with the earlier one",
    state,
    "      this.#leases.get(store.at(key, store.revision)?.lease ?? noLease)?.keys.delete(key);\n",
    "",
  ),
  mutant(
    "EW-1",
    "a watch that resumes gets the events of its last revision again",
    state,
    "let last = asked.first - 1;",
    "let last = Math.max(0, asked.first - 2);",
  ),
  mutant(
    "EW-2",
    "a watch silently skips the revisions that were compacted",
    state,
    "    if (asked.first < store.compacted) return null;\n",
    "",
  ),
  mutant(
    "EW-3",
    "a compaction drops the deletions of its own revision",
    revisions,
    "this.#log = this.#log.slice(dropped);",
    "this.#log = this.#log.slice(dropped).map((all, i) => all.filter(({ version }) => i > 0 || version > 0));",
  ),
  mutant(
    "EW-4",
    "a snapshot has the changes of a revision in the order of their keys",
    revisions,
    "log: this.#log,",
    "log: this.#log.map((all) => all.toSorted((a, b) => (a.key < b.key ? -1 : 1))),",
  ),
  mutant(
    "EW-5",
    "the end of a lease deletes its keys in the order in which they were attached",
    state,
    "[...this.#leases.get(id)!.keys].sort()",
    "[...this.#leases.get(id)!.keys]",
  ),
  mutant(
    "EK-1",
    "contenders are sorted by their latest put, so a holder that proclaims loses its place",
    execution,
    "orderOf(a[target], b[target])",
    "orderOf(a.modified, b.modified)",
  ),
  mutant("EQ-1", "the quota counts the deletions that a compaction keeps", state, "(this.#version === 1", "(true"),
  mutant(
    "EQ-2",
    "those deletions count again after a snapshot",
    revisions,
    "    }\n    this.#measureUnreadable();",
    "    }",
  ),
  mutant("EQ-3", "a full store refuses deletions", state, "({ version }) => version > 0", "() => true"),
  mutant(
    "EQ-4",
    "a write takes effect although its response needs more room",
    state,
    "      store.rollBack();",
    "      this.#commit();",
  ),
];
