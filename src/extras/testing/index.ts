/** The entry point `paxbench/testing`, which authors import to test their protocols. */
export { linkPatterns, patternText, serviceUnder } from "./link-patterns.ts";
export type { LinkPattern, PatternRun, Service } from "./link-patterns.ts";
export * from "./scripted-cluster.ts";
export * from "./simulation.ts";
export * from "./suite.ts";
export { evenTopology } from "../../cluster/network/topology.ts";
export type { Fault, Scenario, Step } from "../../cluster/faults/scenario.ts";
