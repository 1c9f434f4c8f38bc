/** Starts children that are hard to end, and reports that. It ends them when it gets a message. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { Child } from "../../../src/hosts/supervisor/child.ts";
import { Supervisor } from "../../../src/hosts/supervisor/supervisor.ts";

const own = (script) => new Child(spawn("sh", ["-c", script], { stdio: ["ignore", "pipe", "ignore", "ipc"] }), "own");
const foreign = (script) => new Child(spawn("sh", ["-c", script], { detached: true }), "foreign");

const children = [
  own("echo; read line <&3; : >closed"),
  own("echo; exec sleep 600"),
  foreign("trap '' HUP; sleep 600 & echo; wait"),
  foreign("sleep 600 & echo; wait"),
];
const supervisor = new Supervisor(children.keys(), (node) => children[node]);
await Promise.all(children.map((child) => once(child.process.stdout, "data")));
supervisor.pause(0);
supervisor.pause(2);
process.once("message", () => void supervisor.end());
process.send("ready");
