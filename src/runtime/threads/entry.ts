/** Where a thread of a run begins. It registers the hooks first, because its modules load faster with them. */
// oxlint-disable-next-line import/no-unassigned-import -- it registers the hooks
import "paxbench/register";

await import("./thread.ts");
