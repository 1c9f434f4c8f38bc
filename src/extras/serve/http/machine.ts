/** The routes of a user's state machine: its commands, and its page. */
import { randomInt } from "node:crypto";
import { fileURLToPath } from "node:url";
import { serveStatic } from "@hono/node-server/serve-static";
import { z } from "zod";
import type { Operation } from "../../../sdk/core/operation.ts";
import { messageOf, operationOf, replyIn, textOf } from "../../../cluster/machines/user/calls.ts";
import type { Machine } from "../../../cluster/machines/user/index.ts";
import type { Gateway } from "../gateway/gateway.ts";
import { Refusal } from "../refusal.ts";
import type { HttpServer } from "./server.ts";
import { replica } from "./shapes.ts";

export const addMachine = ({ api, bodyBudget }: HttpServer, gateway: Gateway, machine: Machine): void => {
  /** This gateway decides the command's time and randomness. */
  const submitted = (command: unknown): Operation => {
    try {
      return operationOf(machine, [Date.now(), randomInt(2 ** 48 - 1), command]);
    } catch (error) {
      throw new Refusal("bad-request", `command: ${messageOf(error)}`);
    }
  };

  api.add(
    {
      method: "post",
      path: "/v1/machine",
      summary: `Run a command of the machine ${machine.name}`,
      role: "write",
      query: { replica },
      body: z.unknown(),
      answer: z.object({ result: z.unknown() }),
      refusals: ["too-large", "command-failed", "unavailable", "outcome-unknown"],
    },
    async (c, { query, body }) => {
      if (c.req.header("Idempotency-Key") !== undefined)
        throw new Refusal(
          "bad-request",
          "Idempotency-Key: only the machine can recognize a repeated command; put an id in the command",
        );
      const reply = await gateway.callMachine(submitted(body), query.replica);
      const [, outcome] = replyIn(textOf(reply))!;
      if ("error" in outcome) throw new Refusal("command-failed", outcome.error);
      bodyBudget.take(c, reply.length, true);
      return c.json(outcome as object);
    },
  );

  if (machine.page === undefined) return;
  api.app.get("/app", (c) => c.redirect("/app/"));
  api.app.get(
    "/app/*",
    serveStatic({ root: fileURLToPath(machine.page), rewriteRequestPath: (path) => path.slice("/app".length) }),
  );
};
