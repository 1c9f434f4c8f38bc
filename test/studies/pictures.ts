/** Draws the pictures of the manual that are not plots of a report. They need Chromium and `pdftocairo`. */
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { commandsOf, pageAt } from "../docs/markdown.ts";
import { codeBlocks } from "../support/code-blocks.ts";
import { launcher } from "../support/command.ts";
import { Service } from "../support/service.ts";

/** Runs the first command of a guide that has this word. Some of them are meant to fail. */
const runFrom = (guide: string, word: string, folder: string): void => {
  const words = commandsOf(pageAt(`docs/guides/${guide}`)).find((one) => one[1] === "paxbench" && one.includes(word))!;
  console.log(words.slice(1).join(" "));
  spawnSync(process.execPath, [launcher, ...words.slice(2)], { cwd: folder, stdio: ["ignore", "ignore", "inherit"] });
};

const inBrowser = async (url: string, deviceScaleFactor: number, use: (page: Page) => Promise<unknown>) => {
  // A quick test reads the list of pictures, and Playwright takes a second to load.
  const browser = await (await import("../support/chromium.ts")).launchBrowser();
  try {
    const page = await browser.newPage({ viewport: { width: 1366, height: 768 }, deviceScaleFactor });
    await page.goto(url);
    await use(page);
  } finally {
    await browser.close();
  }
};

/** Each function gets the file to write, and an empty folder. */
export const pictures: Record<string, (target: string, folder: string) => Promise<void> | void> = {
  "linearizability.svg": (target, folder) => {
    const { file, text } = codeBlocks("guides/check-a-history.md").find((block) => block.file === "history.jsonl")!;
    writeFileSync(join(folder, file), text);
    runFrom("check-a-history.md", "why.html", folder);
    const page = readFileSync(join(folder, "why.html"), "utf8");
    writeFileSync(target, `${/<svg [^>]*Timeline of the refutation[^]*?\n<\/svg>/.exec(page)![0]}\n`);
  },

  "paper-latency.svg": (target, folder) => {
    for (const word of ["conflict-rate", "--paper"]) runFrom("compare-protocols.md", word, folder);
    execFileSync("pdftocairo", ["-svg", join(folder, "report/paper/site-mean-mean-by-conflict.pdf"), target]);
  },

  "spacetime.png": async (target, folder) => {
    const diff = codeBlocks("guides/write-a-protocol.md").find(({ text }) => text.includes("+    const command"))!;
    const [right, wrong] = diff.text.split("\n").map((line) => line.slice(1));
    writeFileSync(join(folder, "synod.ts"), pageAt("docs/examples/synod.ts").text.replace(right, wrong));
    runFrom("write-a-protocol.md", "short", folder);
    await inBrowser(pathToFileURL(join(folder, "results/fuzz/synod-1.html")).href, 1.5, async (page) => {
      await page.addStyleTag({ content: ".frame { width: fit-content; background: none; }" });
      await page.locator(".frame").first().screenshot({ path: target });
    });
  },

  "serve.png": async (target, folder) => {
    const service = await Service.start(["-p", "raft"], folder);
    try {
      await inBrowser(service.url, 1, async (page) => {
        await page.getByRole("button", { name: "write", exact: true }).click();
        await page.getByRole("button", { name: "start load" }).click();
        for (const fault of ["crash", "isolate"]) {
          await sleep(7000);
          await service.step({ [fault]: "leader" });
        }
        await sleep(8000);
        await page.screenshot({ path: target, fullPage: true });
      });
    } finally {
      await service.stop();
    }
  },
};
