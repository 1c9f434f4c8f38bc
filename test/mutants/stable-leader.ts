/** These are textbook mistakes in a Multi-Paxos with a stable leader, where ballots rarely compete. Short walks must find each. */
import type { Mutant } from "./mutant.ts";

const file = "test/mutants/stable-leader-paxos.ts";

const mistake = (id: string, what: string, ...edits: (readonly [find: string, replace: string])[]): Mutant => ({
  id,
  protocol: `./${file}`,
  what,
  edits: edits.map(([find, replace]) => ({ file, find, replace })),
  caughtBy: ["agreement", "ledger"],
  // `paxbench test` makes the walks of 100 seeds.
  bound: 100,
  limits: { mode: "short" },
});

const oldPromise = ["scout === null || m.ballot !== own", "scout === null"] as const;
const oldVote = ["commander === undefined || m.ballot !== own", "commander === undefined"] as const;
// The list replaces the default. Without "wipe" in it, even the correct code fails.
const withoutDuplicates = ["  create,\n});", '  excludes: ["duplicate", "wipe"],\n  create,\n});'] as const;
const adopts = "        adopt(m.ballot);\n        accepted.set";
const stores = "accepted.set(m.slot, { slot: m.slot, ballot: m.ballot, command: m.command });";

export const stableLeader: readonly Mutant[] = [
  mistake("SL-1", "a leader counts a promise for its earlier ballot", oldPromise),
  mistake("SL-2", "a leader counts a vote for its earlier ballot", oldVote),
  mistake("SL-3", "an acceptor accepts a higher ballot, but does not raise its promise", [
    adopts,
    "        accepted.set",
  ]),
  mistake("SL-4", "an acceptor that accepts a higher ballot raises its promise, but does not store that", [
    adopts,
    "        promised = m.ballot;\n        accepted.set",
  ]),
  mistake("SL-5", "an acceptor that accepts the same command again keeps the ballot of its first vote", [
    stores,
    `if (accepted.get(m.slot)?.command.id !== m.command.id) ${stores}`,
  ]),
  mistake(
    "SL-6",
    "a leader that hears of a higher ballot goes on proposing",
    ["[highest, active, scout] = [ballot, false, null];", "[highest, scout] = [ballot, null];"],
    ["else if (!active && scout === null)", "else if (scout === null && highest !== own)"],
  ),
  {
    ...mistake("SL-7", "as SL-1, in a protocol whose messages arrive at most once", oldPromise, withoutDuplicates),
    bound: 300,
  },
  {
    ...mistake("SL-8", "as SL-2, in a protocol whose messages arrive at most once", oldVote, withoutDuplicates),
    bound: 1000,
  },
];
