/** Importing this keeps the user's secret of all tests, and of the processes that they start, out of the real home folder. */
import { fileURLToPath } from "node:url";

// The file of one user would be refused for another.
const folder = `../../node_modules/.cache/paxbench-config-${process.geteuid?.()}`;
process.env["XDG_CONFIG_HOME"] = fileURLToPath(new URL(folder, import.meta.url));
