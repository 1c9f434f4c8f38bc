/** Declares Chain Replication to paxbench. The protocol itself starts in replica.ts. */
import { definitionOf } from "./definition.ts";

export default definitionOf(
  {
    name: "chain",
    title: "Chain Replication",
    summary: "writes pass through all replicas from head to tail; the tail replies and serves all reads",
    papers: [
      "R. van Renesse, F. Schneider: Chain Replication for Supporting High Throughput and Availability, OSDI 2004",
    ],
  },
  false,
);
