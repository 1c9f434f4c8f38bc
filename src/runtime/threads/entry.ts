/** Where a thread of a run begins. Its modules load faster once the hooks are there, so it asks for them after. */
// oxlint-disable-next-line import/no-unassigned-import -- it registers the hooks
import "paxbench/register";

await import("./thread.ts");
