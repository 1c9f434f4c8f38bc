/** Names the field that makes a workload's operation invalid, because plug-ins are not type-checked. */
import { mustBe } from "./bad-field.ts";
import type { Operation } from "./operation.ts";

/** Says what is wrong, as the rest of a sentence that begins with the name of a field. It is null if all is well. */
type Fault = string | null;

const bytes = "a Uint8Array, such as pooledValue(client, sequence, 16)";
const keyTypes = "get, put, delete, append, swap, cas";

/** Returns null if a workload's `next` may return `draw`. */
export const faultInDraw = (draw: unknown): Fault => {
  const operation = (draw as { operation?: unknown } | null | undefined)?.operation;
  if (operation === undefined) return `its result${mustBe("{ operation, shared }", draw)}`;
  const fault = faultInOperation(operation);
  return fault && `operation${fault}`;
};

/** An empty transaction is refused, because no checker could tell whether it took effect. */
export const faultInOperation = (given: unknown): Fault => {
  if (typeof given !== "object" || given === null) return mustBe("an object, such as writeOf returns", given);
  const operation = given as Operation;
  if (operation.type === "scan") {
    const { key, limit } = operation;
    return (
      faultInKey(key) ?? (Number.isSafeInteger(limit) && limit >= 0 ? null : `.limit${mustBe("a whole number", limit)}`)
    );
  }
  if (operation.type !== "txn") return faultInAccess(operation, ", scan, txn");
  const { operations } = operation;
  if (!Array.isArray(operations)) return `.operations${mustBe("a list", operations)}`;
  for (let index = 0; index < operations.length; index++) {
    const fault = faultInAccess(operations[index] ?? {}, "");
    if (fault !== null) return `.operations[${index}]${fault}`;
  }
  return operations.length === 0 ? ".operations must have at least one operation" : null;
};

const faultInKey = (key: unknown): Fault => (typeof key === "string" ? null : `.key${mustBe("a string", key)}`);

const faultInAccess = (access: Readonly<Record<string, unknown>>, otherTypes: string): Fault => {
  const { type, key } = access;
  if (type === "get" || type === "delete") return faultInKey(key);
  if (type !== "put" && type !== "append" && type !== "swap" && type !== "cas")
    return `.type${mustBe(`one of ${keyTypes}${otherTypes}`, type)}`;
  const { value } = access;
  if (!(value instanceof Uint8Array)) return `.value${mustBe(bytes, value)}`;
  if (type === "cas" && access["expected"] !== null && !(access["expected"] instanceof Uint8Array))
    return `.expected${mustBe("a Uint8Array, or null for an absent key", access["expected"])}`;
  return faultInKey(key);
};
