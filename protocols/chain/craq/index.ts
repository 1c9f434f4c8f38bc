/** Declares CRAQ to paxbench. It shares all of its code with Chain Replication. */
import { definitionOf } from "../definition.ts";

export default definitionOf(
  {
    name: "craq",
    title: "CRAQ",
    summary: "Chain Replication in which any replica serves reads, and asks the tail only while a key is being written",
    papers: [
      "J. Terrace, M. Freedman: Object Storage on CRAQ: High-Throughput Chain Replication for Read-Mostly Workloads, USENIX ATC 2009",
    ],
  },
  true,
);
