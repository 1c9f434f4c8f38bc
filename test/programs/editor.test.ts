/** The editor of docs/examples/editor in Chromium, which has to be on the PATH. It installs the example's dependencies. */
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { browserOfFile } from "../support/browser.ts";
import { folderWith } from "../support/saved.ts";
import { Service } from "../support/service.ts";
import { runCommand } from "../support/terminal.ts";
import { sampled, wide } from "../support/wide.ts";

const example = fileURLToPath(new URL("../../docs/examples/editor/", import.meta.url));
/** The service announces the address of the machine's page. */
const started = async (args, folder) => {
  const service = await Service.start(args, folder);
  expect(service.url).toMatch(/:\d+\/app$/);
  service.url = new URL(service.url).origin;
  return service;
};
const machine = ["--machine", join(example, "machine.ts")];
const timeout = 60_000;
const browser = browserOfFile();
beforeAll(() => void execFileSync("npm", ["run", "prestart"], { cwd: example }));

/** Each page is in a browser context of its own. `oddities` collects errors of scripts, and requests to other places. */
const opened = async (url, oddities) => {
  const page = await browser().newPage();
  page.setDefaultTimeout(timeout);
  page.on("pageerror", (error) => oddities.push(error.message));
  page.on("request", (request) => request.url().startsWith(url) || oddities.push(request.url()));
  await page.goto(`${url}/app/`);
  const says = (text) => page.getByRole("status").getByText(text, { exact: true }).waitFor();
  await says("saved");
  return { page, says, text: () => page.getByRole("textbox").innerText() };
};

test("its types are right", () =>
  expect(spawnSync("npx", ["tsc", "-p", example], { encoding: "utf8" })).toMatchObject({ status: 0, stdout: "" }));

sampled(test, [1, 2, 3])("its machine passes fuzz with the seed %i", async (seed) => {
  const { code, stdout } = await runCommand(
    [...`fuzz -p epaxos --seed ${seed} --seeds 1`.split(" "), ...machine],
    folderWith({}),
  );
  expect({ code, stdout }).toMatchObject({ code: 0 });
});

test(
  "two browsers type while the leader is killed, and through a restart of everything",
  { ...wide, timeout: 240_000 },
  async () => {
    const folder = folderWith({});
    let service = await started(["-p", "raft", "--data", "data", ...machine], folder);
    onTestFinished(() => service.stop());
    const { url } = service;
    const oddities = [];
    const users = [await opened(url, oddities), await opened(url, oddities)];
    // Each user has characters of their own, so that a lost, repeated or reordered one shows.
    const alphabets = ["abcdefghijklmnopqrstuvwxyz", "ABCDEFGHIJKLMNOPQRSTUVWXYZ"];
    const type = () => Promise.all(users.map(({ page }, n) => page.keyboard.type(alphabets[n], { delay: 40 })));
    const settled = async (rounds) => {
      for (const { says, text } of users) {
        await says("saved");
        await expect.poll(async () => (await text()).length, { timeout }).toBe(52 * rounds);
      }
      const text = await users[0].text();
      expect(await users[1].text()).toBe(text);
      expect([text.replace(/[A-Z]/g, ""), text.replace(/[a-z]/g, "")]).toEqual(
        alphabets.map((each) => each.repeat(rounds)),
      );
      return text;
    };

    await type();
    const { leader } = await service.cluster();
    await Promise.all([type(), service.step({ crash: leader })]);
    await type();
    await settled(3);
    expect((await service.cluster()).leader).not.toBe(leader);

    const restart = async () => {
      await service.stop("SIGKILL");
      await users[0].says("reconnecting");
      service = await started(["--data", "data", "--listen", new URL(url).port], folder);
    };
    await Promise.all([type(), restart()]);
    const text = await settled(4);
    await restart();
    expect(await (await opened(url, oddities)).text()).toBe(text);

    await users[0].page.keyboard.insertText("x".repeat(200_000));
    await users[0].page.getByRole("alert").getByText("at most 150000 characters").waitFor();
    const edits = [{ clientID: "other", changes: [[0, "x".repeat(200_000)], text.length] }];
    const refused = await service.ask("POST", "/v1/machine", {
      type: "sync",
      document: "welcome",
      version: 208,
      edits,
    });
    expect(refused).toMatchObject({ status: 422, json: { message: expect.stringContaining("allowed: 150000") } });
    expect(await settled(4)).toBe(text);
    expect(oddities).toEqual([]);
  },
);
