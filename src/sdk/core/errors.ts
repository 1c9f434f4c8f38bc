// The class is written in JavaScript, because "paxbench/run" exports it to programs that cannot load TypeScript.
export { UsageError } from "./usage-error.js";
