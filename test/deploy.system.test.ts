/** Runs the commands and scripts of deploy/ that need no container engine. */
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { runCommand } from "./support/terminal.ts";
import { deploy, manifest, manifests, root, text } from "./support/deployment.ts";
import { folderWith } from "./support/saved.ts";
import { clusterOf, NodeProcess, written } from "./support/cluster.ts";

const available = (program: string, ...args: readonly string[]): boolean =>
  spawnSync(program, args, { stdio: "ignore" }).status === 0;

it("the Dockerfile has a default command that works, and does not run it as root", () => {
  const dockerfile = text("Dockerfile");
  const [entry] = JSON.parse(/^ENTRYPOINT (.+)$/m.exec(dockerfile)![1]!) as string[];
  const [, installedIn] = /^WORKDIR (.+)$/m.exec(dockerfile)!;
  const words = JSON.parse(/^CMD (.+)$/m.exec(dockerfile)![1]!) as string[];
  const { status, stdout } = spawnSync(join(root, relative(installedIn!, entry!)), words, { encoding: "utf8" });
  expect([status, stdout]).toEqual([0, expect.stringContaining("replica")]);
  expect(dockerfile.match(/(?<=^USER )\w+/gm)?.at(-1) ?? "root").not.toMatch(/^(?:root|0)$/);
});

/** All but what the check itself changes. */
const withoutEnv = (value: unknown): object =>
  JSON.parse(JSON.stringify(value, (key, field: unknown) => (key === "env" ? undefined : field))) as object;

describe("Kubernetes", () => {
  it.each([
    [[2, 2, 0], 0],
    [[1, 0], 1],
  ])("logs only the result of the first run that starts: exit codes %j", (codes, expected) => {
    const { spec } = manifest("Job paxbench-run");
    const [{ command, args }] = spec.template.spec.containers;
    const cwd = folderWith();
    // This stand-in for paxbench writes to both streams, and exits with the next of the codes.
    writeFileSync(join(cwd, "codes"), `${codes.join("\n")}\n`);
    const script = `read code <codes; tail -n +2 codes >rest; mv rest codes; echo "[$code]"; echo "$*" >&2; exit $code`;
    writeFileSync(join(cwd, "paxbench"), script);
    const [shell, ...words] = command!.map((word) =>
      word.replace("/opt/paxbench/bin/run.js", "sh paxbench").replace("/dev/termination-log", "message"),
    );
    const { status, stdout, stderr } = spawnSync(shell!, [...words, ...args], { cwd, encoding: "utf8" });
    expect([status, stdout + stderr]).toEqual([expected, `[${expected}]\n`]);
    expect(readFileSync(join(cwd, "message"), "utf8")).toBe(`${args.join(" ")}\n`);
    expect(spec).toMatchObject({ backoffLimit: 0 });
  });

  it("tells of nothing that the API does not know", { skip: !available("kubectl", "version", "--client") }, () => {
    // Without a server: kubectl reads what it knows of, and writes it again.
    for (const given of manifests.values()) {
      if (!("template" in (given.spec ?? {}))) continue;
      const file = join(folderWith(), "manifest.json");
      writeFileSync(file, JSON.stringify(given));
      const read = execFileSync("kubectl", ["set", "env", "--local", "-f", file, "-o", "json", "CHECKED=yes"], {
        encoding: "utf8",
      });
      expect(JSON.parse(read)).toMatchObject(withoutEnv(given));
    }
  });
});

/** This stand-in calls the next openssl in the path with the defaults of LibreSSL 3.3. */
const likeLibreSsl = `#!/bin/sh
case "$*" in req*ec_param_enc:*) ;; req*) set -- "$@" -pkeyopt ec_param_enc:explicit ;; esac
case "$*" in x509*" -sha"*) ;; x509*) set -- "$@" -sha1 ;; esac
case "$*" in x509*" -set_serial "* | x509*" -CAcreateserial"*) ;; x509*) exit 1 ;; esac
PATH=\${PATH#*:} exec openssl "$@"
`;

describe.runIf(available("openssl", "version"))("certificates.sh", () => {
  it("names the curve, the digest and a serial number, for which the openssl of macOS has no usable default", () => {
    const cwd = folderWith();
    writeFileSync(join(cwd, "openssl"), likeLibreSsl, { mode: 0o755 });
    const env = { ...process.env, PATH: `${cwd}:${process.env.PATH}` };
    execFileSync(join(deploy, "certificates.sh"), [".", "host"], { cwd, env });
    for (const file of ["host/ca.pem", "host/node.pem"]) {
      const fields = execFileSync("openssl", ["x509", "-in", file, "-noout", "-text"], { cwd, encoding: "utf8" });
      expect(fields).toContain("ASN1 OID: prime256v1");
      expect(fields).toContain("ecdsa-with-SHA256");
    }
  });

  it("makes certificates with which a cluster of this machine runs", async () => {
    const scratch = folderWith();
    execFileSync(join(deploy, "certificates.sh"), [join(scratch, "certificates"), "localhost,127.0.0.1", "elsewhere"]);
    const tls = {
      ca: "certificates/localhost/ca.pem",
      cert: "certificates/localhost/node.pem",
      key: "certificates/localhost/node.key",
    };
    const file = written(scratch, "local.yaml", await clusterOf(1, 1, { tls }));
    const nodes = [new NodeProcess("replica", 0, file), new NodeProcess("load", 0, file)];
    try {
      await Promise.all(nodes.map((node) => node.listening()));
      const words = "run --duration 200ms --warmup 0s --clients 1 --json --no-report --out out --cluster".split(" ");
      const run = await runCommand([...words, file], scratch, { replies: 1 });
      expect([run.code, run.stderr]).toEqual([0, ""]);
    } finally {
      await Promise.all(nodes.map((node) => node.end("SIGKILL")));
    }
  });
});
