/** Starts Chromium, which has to be on the PATH. */
import { execFileSync } from "node:child_process";
import { type Browser, chromium } from "playwright-core";

/** The headless shell renders with the same engine as the whole browser, and takes less CPU time. */
const programs = ["chromium-headless-shell", "chromium", "chromium-browser"];

export function launchBrowser(): Promise<Browser> {
  const search = programs.map((name) => `command -v ${name}`).join(" || ");
  return chromium.launch({ executablePath: execFileSync("sh", ["-c", search], { encoding: "utf8" }).trim() });
}
