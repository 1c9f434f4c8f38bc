/** Declares CURP as a layer. The algorithm starts in replica.ts, and any other log with a leader can be its base. */
import { addLayer, milliseconds, phase2QuorumOf, UsageError, wholeNumber } from "paxbench";
import base from "paxbench/protocols/omnipaxos";
import { messages, records } from "./messages.ts";
import { learn, superquorumOf } from "./quorums.ts";
import { Curp } from "./replica.ts";

export default addLayer(base, {
  name: "curp",
  title: "CURP",
  summary: `${base.title} with a witness at each replica: a request that commutes takes one round trip, and any other waits for the log`,
  papers: [
    "S. Park, J. Ousterhout: Exploiting Commutativity For Practical Fast Replication, NSDI 2019",
    ...base.papers,
  ],
  messages,
  records,
  timers: ["overdue"],
  options: {
    witnessSlots: {
      ...wholeNumber(65_536, 0, 65_536, "requests that a witness can record; 0 turns the fast path off"),
      tries: [2],
    },
    overdue: milliseconds(
      500,
      1,
      600_000,
      "time after which a witness passes an uncommitted request on to the leader, ms",
    ),
  },
  probes: [
    "witness has a conflict",
    "witness is full",
    "leader has a conflict",
    "witnesses' requests replayed",
    "request passed on",
  ],
  learn,
  // Requests to all replicas have their keys in any case, and the batches of a service take the slow path.
  ignoresKeys: true,
  validate(_, { lead }) {
    if (lead === "busiest")
      throw new UsageError("curp: lead=busiest: every replica gets every request; allowed: lead=elected");
  },
  closedForm({ replicas, leader, quorumTrip, detour }, { phase2Quorum, witnessSlots }) {
    const roundTrips = Array.from({ length: replicas }, (_, replica) => detour(replica, replica));
    const committed = roundTrips[leader]! + quorumTrip(leader, phase2QuorumOf(replicas, phase2Quorum));
    // The leader's result counts as its vote, and the client needs it in any case.
    const fast = Math.max(roundTrips[leader]!, roundTrips.toSorted((a, b) => a - b)[superquorumOf(replicas) - 1]!);
    return { log: witnessSlots === 0 ? committed : Math.min(fast, committed), conflicting: committed };
  },
  create: (env, effects, options, log) => new Curp(env, effects, options, log),
});
