/** One service, and what curl does to it. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { request as requestSecurely } from "node:https";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as textOf } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { until } from "../../support/cluster.ts";
import { Service, Subscriber } from "../../support/service.ts";
import { askDescribed } from "./described.ts";
import { runCommand } from "../../support/terminal.ts";
import { expectRefusal } from "../../support/refusal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-serve-"));
let service;
beforeAll(async () => {
  service = await Service.start(["-p", "epaxos", "--data", "data", "--timeout", "60s"], folder);
});
afterAll(async () => {
  await service.stop();
  rmSync(folder, { recursive: true });
});

const ask = (...args) => askDescribed(service, ...args);
const json = async (...args) => (await ask(...args)).json;

const append = (replica, text) => ask("POST", `/v1/append/once?replica=${replica}`, text, { "Idempotency-Key": "k" });

describe("keys", () => {
  test("are written, read at any replica, and deleted", async () => {
    const { revision } = await json("PUT", "/v1/kv/a/b%20ü", "hello");
    for (const query of ["replica=0", "replica=1&consistency=sequential", `replica=2&after=${revision}`]) {
      const { json: read, headers } = await ask("GET", `/v1/kv/a/b%20ü?${query}`);
      expect(read).toEqual({ key: "a/b ü", value: "hello", revision });
      expect(Number(headers.get("ETag").slice(1, -1))).toBe(revision);
      // The replica is only tried first. On a busy machine it may be slow, and then another replies.
      const replier = async () => (await ask("GET", `/v1/kv/a/b%20ü?${query}`)).headers.get("Paxbench-Replica");
      await expect.poll(replier, { timeout: 30_000 }).toBe(query[8]);
    }
    expect(await json("DELETE", "/v1/kv/a/b%20ü")).toMatchObject({ deleted: true });
    expect(await json("DELETE", "/v1/kv/a/b%20ü")).toMatchObject({ deleted: false });
    expect((await ask("GET", "/v1/kv/a/b%20ü")).status).toBe(404);
  });

  test("hold any bytes", async () => {
    await ask("PUT", "/v1/kv/bytes", Uint8Array.of(255, 0));
    expect((await json("GET", "/v1/kv/bytes")).value).toEqual({ base64: "/wA=" });
    expect(await (await fetch(`${service.url}/v1/kv/bytes?raw=true`)).bytes()).toEqual(Uint8Array.of(255, 0));
  });

  test("are written and read many at once, and listed page by page", async () => {
    await ask("PUT", "/v1/kv", { entries: ["m/1", "m/2", "m/3"].map((key) => ({ key, value: key })) });
    expect(await json("GET", "/v1/keys?prefix=m/&limit=2")).toMatchObject({ keys: ["m/1", "m/2"], next: "m/3" });
    expect((await json("GET", "/v1/kv?from=m/2&to=m/3")).entries).toMatchObject([{ value: "m/2" }]);
    expect((await json("GET", "/v1/kv?key=m/3&key=none")).entries).toMatchObject([{ value: "m/3" }, { value: null }]);
  });

  test("are compared and swapped, by value and by ETag", async () => {
    const { revision } = await json("POST", "/v1/cas/lock", { expected: null, value: "me" });
    expect(await ask("POST", "/v1/cas/lock", { expected: null, value: "you" })).toMatchObject({
      status: 412,
      json: { found: { value: "me", revision } },
    });
    expect((await ask("PUT", "/v1/kv/lock", "you", { "If-None-Match": "*" })).status).toBe(412);
    expect((await ask("DELETE", "/v1/kv/lock", undefined, { "If-Match": `"${revision + 1}"` })).status).toBe(412);
    expect(await json("POST", "/v1/swap/lock", "you", { "If-Match": `"${revision}"` })).toMatchObject({
      previous: "me",
    });
  });

  test("change together in a transaction, or not at all", async () => {
    const move = {
      if: [{ key: "from", revision: 0 }],
      do: [
        { op: "increment", key: "from", by: -5 },
        { op: "increment", key: "to", by: 5 },
      ],
    };
    expect((await json("POST", "/v1/txn", move)).results).toMatchObject([{ value: "-5" }, { value: "5" }]);
    expect((await ask("POST", "/v1/txn", move)).status).toBe(412);
    expect((await json("POST", "/v1/increment/to")).value).toBe("6");
  });

  test("change once for requests with one idempotency key, at whichever replicas", async () => {
    const answers = await Promise.all([0, 1, 2].map((replica) => append(replica, "x")));
    expect(new Set(answers.map((answer) => answer.json.revision)).size).toBe(1);
    expect(answers.filter(({ headers }) => headers.has("Idempotent-Replayed"))).toHaveLength(2);
    expect((await append(0, "y")).status).toBe(422);
    expect((await json("GET", "/v1/kv/once")).value).toBe("x");
  });
});

test("without a quorum a sequential read is answered, and the others say what to do", async () => {
  // Only the requests that must time out go to this gateway.
  const impatient = await Service.start(["--cluster", "data/cluster.yaml", "--timeout", "2s"], folder);
  onTestFinished(() => impatient.stop());
  await until(async () => (await impatient.ask("GET", "/health")).status === 200);
  await ask("PUT", "/v1/kv/stale", "v");
  await service.step({ only: [] });
  await until(async () => (await service.cluster()).replicas.every(({ reaches }) => reaches.length === 0));
  expect((await ask("GET", "/v1/kv/stale?consistency=sequential")).status).toBe(200);
  const stream = fetch(`${impatient.url}/v1/watch`, { headers: { Accept: "text/event-stream" } });
  const asked = [
    ["GET", "/v1/kv/stale"],
    ["PUT", "/v1/kv/late", "v"],
    ["GET", "/health", undefined, { Accept: "text/event-stream" }],
    ["GET", "/v1/kv/stale", undefined, { Accept: "text/event-stream" }],
  ];
  const answers = await Promise.all(asked.map((each) => askDescribed(impatient, ...each)));
  expect(answers.map(({ status }) => status)).toEqual([503, 504, 503, 503]);
  expect(answers[1].json.message).toMatch(/Idempotency-Key/);
  // An EventSource comes again after that, and not after a 503.
  expect([(await stream).status, await (await stream).text()]).toEqual([200, expect.stringMatching(/^event: error/)]);
  await service.step({ heal: "all" });
  await until(async () => (await ask("GET", "/health")).status === 200);
});

test("a message that is sent on a WebSocket comes to all subscribers of its topic, and to no watch", async () => {
  const topic = new Subscriber("topic", "sse", () => `${service.url}/v1/topics/news`);
  const watch = new Subscriber("watch", "ws", () => `${service.url}/v1/watch?key=news`);
  const socket = new WebSocket(`${service.url.replace("http", "ws")}/v1/topics/news`);
  await once(socket, "open");
  for (const text of ["1", "2\n\nevent: put\ndata: {}\n\n", "3"]) socket.send(text);
  await until(() => topic.received.length === 3);
  await ask("PUT", "/v1/kv/news", "key");
  await until(() => watch.received.length > 0);
  expect(topic.received.map(({ what }) => what)).toEqual([
    "message 1",
    "message 2\n\nevent: put\ndata: {}\n\n",
    "message 3",
  ]);
  expect(watch.received.map(({ what }) => what)).toEqual(["put key"]);
  socket.close();
  topic.end();
  watch.end();
  await fetch(`${service.url}/v1/watch`, { method: "HEAD" });
  await until(async () => /^paxbench_subscribers 0$/m.test(await (await fetch(`${service.url}/metrics`)).text()));
});

test("a WebSocket that sends faster than the cluster takes it has all published, in order", async () => {
  const topic = new Subscriber("topic", "sse", () => `${service.url}/v1/topics/flood`);
  const socket = new WebSocket(`${service.url.replace("http", "ws")}/v1/topics/flood`);
  await once(socket, "open");
  const texts = Array.from({ length: 2500 }, (_, i) => String(i));
  for (const text of texts) socket.send(text);
  socket.close();
  await until(() => topic.received.length >= texts.length);
  topic.end();
  expect(topic.received.map(({ what }) => what)).toEqual(texts.map((text) => `message ${text}`));
});

test("a WebSocket is told which of its messages were refused", async () => {
  const socket = new WebSocket(`${service.url.replace("http", "ws")}/v1/watch?key=none`);
  await once(socket, "message");
  socket.send("m");
  const [{ data }] = await once(socket, "message");
  socket.close();
  expect(JSON.parse(data)).toMatchObject({ error: "bad-request", first: 1, last: 1 });
});

const rawStatus = async (options, write = (sent) => sent.end()) => {
  const sent = request(`${service.url}/v1/kv/k`, options).on("error", () => {});
  write(sent);
  const [{ statusCode }] = await once(sent, "response");
  sent.destroy();
  return statusCode;
};

describe("bad input", () => {
  test.each(
    [
      ["GET", `/v1/kv/${"k".repeat(1025)}`, undefined, 413, /at most 1024/],
      ["PUT", "/v1/kv/k", "v".repeat(2 ** 19 + 1), 413, /at most 524288 bytes/],
      ["GET", "/v1/kv/k?consistancy=sequential", undefined, 400, /did you mean consistency/],
      ["GET", "/v1/kv/k?replica=7", undefined, 400, /allowed: 0, 1, 2/],
      ["GET", "/v1/kv/k?after=99999", undefined, 400, /not this store's/],
      ["GET", "/v1/watch?after=99999", undefined, 400, /not this store's/],
      ["GET", "/v1/keys?limit=0", undefined, 400, /limit: allowed: 1 or more/],
      ["POST", "/v1/txn", "{", 400, /is not valid JSON/],
      ["POST", "/v1/txn", Uint8Array.of(255), 400, /UTF-8/],
      ["POST", "/v1/txn", "[".repeat(100_000) + "]".repeat(100_000), 400, /allowed: if, do/],
      ["POST", "/v1/txn", { do: [{ op: "get", key: "\ud800" }] }, 400, /key: allowed/],
      ["POST", "/v1/cas/k", { value: "v" }, 400, /expected: allowed: a text/],
      ["POST", "/v1/cas/k", { expected: null, value: "\ud800" }, 400, /half a surrogate/],
      ["PUT", "/v1/kv/%FF", "v", 400, /write % itself as %25/],
      ["POST", "/v1/increment/k", "5", 400, /takes none/],
      ["PATCH", "/v1/kv/k", "v", 405, /GET, HEAD, PUT, DELETE, OPTIONS/],
      ["GET", "/v2", undefined, 404, /openapi/],
      ["POST", "/v1/cluster/steps", { crash: "; rm x" }, 400, /no replica/],
      ["POST", "/v1/cluster/steps", { crsh: 1 }, 400, /did you mean crash.*one of crash, restart, pause, cut, .*heal$/],
      ["POST", "/v1/cluster/steps", `{"crash":${"[".repeat(20_000)}${"]".repeat(20_000)}}`, 413, /levels/],
      ["POST", "/v1/cluster/steps", {}, 400, /has 0 steps.*heal$/],
      ["POST", "/v1/cluster/steps", { wipe: 1 }, 409, /a service cannot do that/],
      ["PUT", "/v1/kv", '{"entries":[{"key":12345678901234567890,"value":"x"}]}', 400, /key: allowed: a text in/],
      ["POST", "/v1/txn", { do: [{ op: "delete", key: 1.1 }] }, 400, /key: allowed: a text in/],
      ["POST", "/v1/txn", { do: [{ op: "publish", topic: 1, value: "" }] }, 400, /topic: allowed: a text in/],
      ["POST", "/v1/txn", { if: [{ key: 1, revision: 0 }], do: [{ op: "get", key: "k" }] }, 400, /if.0.*in quotes/],
      ["GET", "/v1/watch?after=1.000000000000000000001x", undefined, 400, /after: allowed: a revision/],
      ["POST", "/v1/cluster/steps", { add: 1 }, 409, /members of EPaxos do not change, because/],
    ].map(([method, path, ...rest]) => [method, path.slice(0, 40), path, ...rest]),
  )("%s %s", async (method, _, path, body, status, message) => {
    expect(await ask(method, path, body)).toMatchObject({ status, json: { message: expect.stringMatching(message) } });
  });

  test.each([
    ["GET /v1/kv?key=café", "", 400, /caf%C3%A9/],
    ["PUT /v1/kv/a\\b", "", 400, /%5C/],
    ["PUT /v1/kv/a/%2E%2E/b", "", 400, /%2F/],
    ["PUT /v1/kv/a/../b", "", 400, /%2F/],
    ["GET /v1/keys", `Cookie: ${"c".repeat(2 ** 14)}\r\n`, 431, /at most 16384 bytes/],
    ["POST /v1/increment/q", "Transfer-Encoding: chunked\r\n\r\n1\r\n5\r\n0\r\n", 400, /takes none/],
  ])("%s, which fetch cannot send, is refused with a message", async (line, rest, status, message) => {
    const socket = connect(Number(new URL(service.url).port), "127.0.0.1");
    socket.write(`${line} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n${rest}\r\n`);
    const [head, body] = (await textOf(socket)).split("\r\n\r\n");
    expect([head.split(" ")[1], JSON.parse(body).message]).toEqual([String(status), expect.stringMatching(message)]);
  });

  test("a key with dots between its slashes is reached if the slashes are encoded", async () => {
    expect((await json("PUT", "/v1/kv/a%2F..%2Fb", "v")).key).toBe("a/../b");
  });

  test("named keys whose values do not fit into one reply are refused, not left out", async () => {
    await ask("PUT", "/v1/kv/large", "v".repeat(2 ** 19));
    expect((await ask("GET", `/v1/kv?${"key=large&".repeat(5)}`)).json.error).toBe("too-large");
    await ask("DELETE", "/v1/kv/large");
  });

  test("a condition is not passed over where a route has none", async () => {
    const entries = [{ key: "k", value: "v" }];
    expect((await ask("PUT", "/v1/kv", { entries }, { "If-Match": '"1"' })).status).toBe(400);
  });

  test("a huge body is refused before it is sent, or as soon as it is too long", async () => {
    expect(
      await rawStatus({ method: "PUT", headers: { "Content-Length": 2 ** 40 } }, (sent) => sent.flushHeaders()),
    ).toBe(413);
    expect(await rawStatus({ method: "PUT" }, (sent) => sent.write(Buffer.alloc(2 ** 21)))).toBe(413);
  });

  test("a page of another site is refused, also under a name that leads here", async () => {
    expect(await rawStatus({ headers: { Origin: "http://example.org" } })).toBe(403);
    expect(await rawStatus({ headers: { Host: "example.org" } })).toBe(403);
  });

  test("an offer of HTTP/2 is passed over", async () => {
    expect(await rawStatus({ headers: { Connection: "Upgrade", Upgrade: "h2c" } })).toBe(404);
  });

  test("idle and slow connections hold up no other client, and are closed", async () => {
    const sockets = Array.from({ length: 200 }, () => connect(Number(new URL(service.url).port), "127.0.0.1").resume());
    const closed = sockets.map((socket) => once(socket, "close"));
    for (const socket of sockets.slice(100)) socket.write("GET /v1/keys HTTP/1.1\r\nHo");
    expect((await ask("PUT", "/v1/kv/meanwhile", "v")).status).toBe(200);
    await Promise.all(closed);
  });

  test("no key becomes a header, a page or a line of the metrics", async () => {
    const path = `/v1/kv/${encodeURIComponent("x\r\nSet-Cookie: a=<script>")}`;
    await ask("PUT", path, "<script>alert(1)</script>");
    const { headers } = await fetch(`${service.url}${path}?raw=true`);
    expect(["Content-Type", "X-Content-Type-Options", "Set-Cookie"].map((name) => headers.get(name))).toEqual([
      "application/octet-stream",
      "nosniff",
      null,
    ]);
    const metrics = await (await fetch(`${service.url}/metrics`)).text();
    expect(metrics).toMatch(/^paxbench_replica_up\{replica="2"\} 1$/m);
    expect(metrics).not.toMatch(/Cookie/);
    expect(metrics).not.toMatch(/^# TYPE paxbench_\w+_total gauge/m);
  });
});

test("the description has every route of the manual, and the manual every route", async () => {
  const { paths } = await json("GET", "/openapi.json");
  const described = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
  const manual = readFileSync(new URL("../../../docs/service.md", import.meta.url), "utf8");
  expect(new Set([...manual.matchAll(/^\| `((?:GET|PUT|POST|DELETE) \/[^`]+)`/gm)].map(([, route]) => route))).toEqual(
    new Set(described),
  );
});

test("the description names each operation once, and has the steps that this service allows", async () => {
  const document = await json("GET", "/openapi.json");
  const ids = Object.values(document.paths).flatMap((methods) =>
    Object.values(methods).map(({ operationId }) => operationId),
  );
  expect(new Set(ids.filter((id) => /^\w+$/.test(id))).size).toBe(ids.length);
  const { schema } = document.paths["/v1/cluster/steps"].post.requestBody.content["application/json"];
  expect(schema.anyOf.flatMap(({ required }) => required)).toEqual((await service.cluster()).steps);
});

/** Starts a run while a replica is down, and then the replica. */
const runBesideRestart = async (out) => {
  await service.step({ crash: 2 });
  await until(async () => !(await service.cluster()).replicas[2].reachable);
  const flags = `--cluster data/cluster.yaml --duration 500ms --warmup 0 --rate 200 --json --no-report --out ${out}`;
  let ended;
  void runCommand(["run", ...flags.split(" ")], folder, { replies: 50 }).then((outcome) => (ended = outcome));
  const hasEnded = () => ended !== undefined;
  // The run cannot begin without the replica, and attaches as soon as that listens.
  await until(() => existsSync(join(folder, out)) || hasEnded());
  await service.step({ restart: 2 });
  while (!hasEnded()) await ask("POST", "/v1/increment/beside");
  return ended;
};

test("a run on its cluster is checked while its clients go on, also at a starting replica", async () => {
  let ended = await runBesideRestart("beside");
  // A run waits 10 s for its nodes, and then exits with 2. On a busy machine, the replica's start can take longer.
  const startedLate = () => ended.code === 2 && ended.stderr.includes("not reached within 10 s: replica 2 ");
  for (let tries = 1; startedLate() && tries < 3; tries++) ended = await runBesideRestart(`beside-${tries}`);
  expect(ended.code, `${ended.stdout}${ended.stderr}`).toBe(0);
  expect(JSON.parse(ended.stdout).runs[0].checks).toMatchObject({ ledger: true, converged: true, durable: true });
});

test.each([
  ["--data data", "--data"],
  ["-p raft --data data", "--protocol"],
  ["--data data --replicas 5", "--replicas"],
  ["", "--protocol"],
  ["-p floor", "floor"],
  ["-p raft --listen 0.0.0.0:0", "--tls-cert"],
  ["-p raft --set f=1", "--set f"],
  ["--cluster data/cluster.yaml --replicas 3", "--replicas"],
])("serve %s is refused", async (flags, subject) => {
  expectRefusal(await runCommand(`serve ${flags}`.trim().split(" "), folder), subject);
});

test("a data folder that takes no file is refused", async () => {
  mkdirSync(join(folder, "blocked", "cluster.yaml.new"), { recursive: true });
  expectRefusal(await runCommand(["serve", "-p", "raft", "--data", "blocked"], folder), "--data blocked");
});

const hasLinks = async (count) => (await service.cluster()).replicas.every(({ reaches }) => reaches.length === count);

test("a gateway heals what another has cut, which was killed since", async () => {
  const other = await Service.start(["--cluster", "data/cluster.yaml", "--timeout", "60s"], folder);
  onTestFinished(() => other.stop());
  await other.step({ only: [] });
  await until(() => hasLinks(0));
  await other.stop("SIGKILL");
  await service.step({ heal: "all" });
  await expect.poll(() => hasLinks(2), { timeout: 30_000 }).toBe(true);
});

test("a second gateway on the cluster's file has the same store, with TLS and tokens", async () => {
  const subject = ["-subj", "/CN=localhost", "-addext", "subjectAltName=IP:127.0.0.1"];
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "key.pem"];
  execFileSync("openssl", ["req", "-x509", ...key, "-out", "cert.pem", ...subject], { cwd: folder, stdio: "ignore" });
  writeFileSync(join(folder, "tokens"), "\ufeff# ours\r\nreader-0123456789 Read\r\nwriter-0123456789 write\r\n");
  const guarded = ["--tls-cert", "cert.pem", "--tls-key", "key.pem", "--tokens", "tokens"];
  const second = await Service.start(["--cluster", "data/cluster.yaml", "--timeout", "60s", ...guarded], folder);
  const statusOf = async (method, path, token) => {
    const headers = token === undefined ? {} : { Authorization: `Bearer ${token}-0123456789` };
    const sent = requestSecurely(second.url + path, { method, headers, ca: readFileSync(join(folder, "cert.pem")) });
    return (await once(sent.end(), "response"))[0].resume().statusCode;
  };
  const asked = [
    ["GET", "/health", undefined, 200],
    ["GET", "/metrics", undefined, 401],
    ["GET", "/v1/keys", "nobody", 401],
    ["GET", "/v1/keys", "reader", 200],
    ["PUT", "/v1/kv/second", "reader", 403],
    ["PUT", "/v1/kv/second", "writer", 200],
    ["POST", "/v1/cluster/steps", "writer", 403],
  ];
  const statuses = await Promise.all(asked.map((each) => statusOf(...each)));
  expect(await second.stop()).toBe(0);
  expect(statuses).toEqual(asked.map((each) => each[3]));
  expect((await ask("GET", "/v1/kv/second")).status).toBe(200);
  expect(service.log + second.log).toBe("");
});
