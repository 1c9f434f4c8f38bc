/** These are mistakes that people make in their first Paxos, put into the tutorial's protocol. Short walks must find each. */
import type { Mutant } from "./mutant.ts";

const file = "docs/examples/synod.ts";

const mistake = (id: string, what: string, find: string, replace: string, bound = 100): Mutant => ({
  id,
  protocol: `./${file}`,
  what,
  edits: [{ file, find, replace }],
  caughtBy: ["agreement"],
  // `paxbench test` makes the walks of 100 seeds, and `paxbench fuzz` those of 1,000.
  bound,
  limits: { mode: "short" },
});

export const synod: readonly Mutant[] = [
  mistake(
    "SY-1",
    "an acceptor does not raise its promise when it accepts a higher ballot",
    "    promised[slot] = ballot;\n    accepted[slot] = { ballot, command };",
    "    accepted[slot] = { ballot, command };",
  ),
  mistake("SY-2", "a promise is not journaled", '    effects.persist({ type: "promised", slot, ballot });\n', ""),
  mistake("SY-3", "a vote is not journaled", '    effects.persist({ type: "accepted", slot, ballot, command });\n', ""),
  mistake(
    "SY-4",
    "a proposer counts promises of its earlier ballots",
    "if (slot !== next || ballot !== current || hasReplica(promises, from)) return;",
    "if (slot !== next || current === noBallot || hasReplica(promises, from)) return;\n    ballot = current;",
  ),
  mistake(
    "SY-5",
    "a proposer counts votes of its earlier ballots",
    "if (slot !== next || ballot !== current) return;",
    "if (slot !== next || current === noBallot) return;",
  ),
  mistake(
    "SY-6",
    "a proposer adopts the last vote that is reported, whatever its ballot",
    "accepted !== null && accepted.ballot > (highest?.ballot ?? noBallot)",
    "accepted !== null",
  ),
  mistake(
    "SY-7",
    "a proposer adopts the first vote that is reported, whatever its ballot",
    "accepted !== null && accepted.ballot > (highest?.ballot ?? noBallot)",
    "accepted !== null && highest === null",
  ),
  mistake(
    "SY-8",
    "a restarted acceptor forgets that a vote has raised its promise",
    "else promised[record.slot] = record.ballot;",
    'else if (record.type === "promised") promised[record.slot] = record.ballot;',
    1000,
  ),
  mistake(
    "SY-9",
    "a proposer keeps the votes of its previous ballot",
    "promises = votes = noReplicas;",
    "promises = noReplicas;",
  ),
  mistake(
    "SY-10",
    "a promise reports a vote with the promised ballot instead of the vote's own",
    "accepted: accepted[slot] ?? null });",
    "accepted: accepted[slot] ? { ...accepted[slot], ballot } : null });",
  ),
  mistake(
    "SY-11",
    "a promise that arrives after the majority starts a second proposal in the same ballot",
    "if (sizeOf(promises) !== majority) return;",
    "if (sizeOf(promises) < majority) return;",
  ),
  mistake(
    "SY-12",
    "an acceptor keeps its first vote instead of its latest",
    "    accepted[slot] = { ballot, command };",
    "    accepted[slot] ??= { ballot, command };",
  ),
];
