/** Declares the floor, a baseline for benchmarks that replicates commands without ordering them. */
import { defineProtocol, majorityOf, milliseconds } from "paxbench";
import { messages, records } from "./messages.ts";
import { FloorReplica, type Options } from "./replica.ts";

export default defineProtocol({
  name: "floor",
  title: "Floor",
  summary: "replicates to a majority and orders nothing, as a baseline for the cost of consensus",
  papers: [],
  orders: false,
  ignoresKeys: true,
  messages,
  records,
  timers: ["retry"],
  options: {
    retry: milliseconds(1000, 1, 600_000, "a command that was not acknowledged is sent again after this time, ms"),
  },
  failureDetection: () => "none",
  quorumSize: majorityOf,
  create: (env, effects, options: Options) => new FloorReplica(env, effects, options),
});
