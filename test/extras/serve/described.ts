/** Compares the service's replies with its OpenAPI document. */
import { expect } from "vitest";
import { z } from "zod";

const shapes = new WeakMap();

/** Converts a schema of the document into one of zod. */
export const schemaIn = (document, schema) => {
  if (!shapes.has(schema)) {
    const whole = JSON.stringify({ ...schema, $defs: document.components.schemas });
    shapes.set(schema, z.fromJSONSchema(JSON.parse(whole.replaceAll("#/components/schemas/", "#/$defs/"))));
  }
  return shapes.get(schema);
};

/** Expects the document to have the reply's status, headers and fields. Unknown paths and methods are skipped. */
const expectDescribed = (document, method, url, { status, headers, json }) => {
  const [path] = url.split("?");
  const template = Object.keys(document.paths).find(
    (each) => each === path || (each.endsWith("}") && path.startsWith(each.split("{")[0])),
  );
  const operation = document.paths[template]?.[method === "HEAD" ? "get" : method.toLowerCase()];
  if (operation === undefined) return;
  const listed = operation.responses[status];
  expect(listed, `${status} of ${method} ${template}`).toBeDefined();
  const response = document.components.responses[listed.$ref?.split("/").at(-1)] ?? listed;
  const described = Object.keys(response.headers ?? {}).map((name) => name.toLowerCase());
  const own = [...headers.keys()].filter((name) => /^(?:paxbench-|idempotent-|etag|retry-after)/.test(name));
  expect(described, `headers of ${status} of ${method} ${template}`).toEqual(expect.arrayContaining(own));
  const schema = response.content?.["application/json"]?.schema;
  if (json === null || schema === undefined) return;
  expect(schemaIn(document, schema).safeParse(json).error).toBeUndefined();
  if (schema.additionalProperties === undefined)
    expect(Object.keys(schema.properties)).toEqual(expect.arrayContaining(Object.keys(json)));
};

const documents = new WeakMap();

/** Works like `Service.ask`, and also checks the reply against the document. */
export const askDescribed = async (service, method, url, ...more) => {
  if (!documents.has(service)) documents.set(service, service.ask("GET", "/openapi.json"));
  const reply = await service.ask(method, url, ...more);
  expectDescribed((await documents.get(service)).json, method, url, reply);
  return reply;
};
