/** `waitingFor` in command.ts loads this before a command. Its threads and nodes inherit that option, but coordinate no run. */
import { isMainThread } from "node:worker_threads";

if (isMainThread && !process.connected) {
  const { waitFor } = await import("./late-windows.ts");
  waitFor(JSON.parse(new URL(import.meta.url).searchParams.get("options")!));
}
