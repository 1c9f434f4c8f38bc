/**
 * A poll whose votes commute, although they all add to the same counters. Each client votes through a ballot box of its
 * own, and only that box is the vote's key. A count reads all boxes, so it conflicts with every vote.
 */
import { flag, share } from "paxbench";
import { CommandError, defineMachine } from "paxbench/machine";

type Command = { type: "vote"; box: number; choice: "yes" | "no" } | { type: "count"; boxes: number };

export default defineMachine({
  name: "poll",
  create: () => ({ yes: 0, no: 0 }),

  // `boxes` must cover every box that is in use, or replicas could answer a count differently.
  keys: (command: Command) =>
    command.type === "vote"
      ? { writes: [`box ${command.box}`] }
      : { reads: Array.from({ length: command.boxes }, (_, box) => `box ${box}`) },

  apply(votes, command) {
    if (command.type !== "vote") return { ...votes };
    if (!Object.hasOwn(votes, command.choice)) throw new CommandError("the choice must be yes or no");
    votes[command.choice]++;
    // The new total would depend on the order of the votes, so a vote must not return it.
    return null;
  },

  snapshot: (votes) => votes,
  restore: (snapshot: { yes: number; no: number }) => ({ ...snapshot }),

  workload: {
    options: {
      reads: share(0, "fraction of commands that count the votes"),
      oneBox: flag(false, "all clients use the same box, so that all votes conflict"),
    },
    next({ random, client, clients }, { reads, oneBox }): Command {
      if (random.unit() < reads) return { type: "count", boxes: oneBox ? 1 : clients };
      return { type: "vote", box: oneBox ? 0 : client, choice: random.below(2) === 0 ? "yes" : "no" };
    },
  },
});
