/** Declares ABD to paxbench. The protocol itself is in replica.ts. */
import { defineProtocol, majorityOf, milliseconds } from "paxbench";
import { messages, records } from "./messages.ts";
import { AbdReplica, type Options } from "./replica.ts";

export default defineProtocol({
  name: "abd",
  title: "ABD",
  summary: "no consensus: each key is a register, read and written in two round trips to a majority",
  papers: [
    "H. Attiya, A. Bar-Noy, D. Dolev: Sharing Memory Robustly in Message-Passing Systems, JACM 1995",
    "N. Lynch, A. Shvartsman: Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts, FTCS 1997",
  ],
  orders: false,
  registers: true,
  messages,
  records,
  snapshots: true,
  timers: ["retry"],
  changesMembers: "to agree on them would take consensus",
  options: {
    retry: milliseconds(
      500,
      1,
      600_000,
      "time after which a request is sent again to replicas that have not replied, ms",
    ),
  },
  probes: ["replicas disagree about a register", "phase repeated for silent replicas"],
  failureDetection: () => "none",
  quorumSize: majorityOf,
  closedForm: ({ replicas, self, quorumTrip }) => ({ log: 2 * quorumTrip(self, majorityOf(replicas)) }),
  create: (env, effects, options: Options) => new AbdReplica(env, effects, options),
});
