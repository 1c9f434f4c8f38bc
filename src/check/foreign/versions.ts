/**
 * Decides whether the puts of a history are versioned, as in the labs of MIT's 6.5840. That is known only at the end of
 * the file, because Go may omit a version of 0, and other tools record versions that are no condition.
 */
import { UsageError } from "../../sdk/core/errors.ts";
import { callLine, type HistoryOperation, type KeyOperation, type Reply } from "../history.ts";
import type { Gaps } from "./gaps.ts";
import type { Names } from "./names.ts";

/** What a call or a response says about versions. */
export interface VersionFacts {
  /** The version that a put requires, or that a get saw. */
  readonly version?: number | undefined;
  /** This is true if the version is certainly an argument of the put, and not its result. */
  readonly isArgument?: boolean;
  /** The reply in the labs' words. `other` is an outcome in other words, and `none` means that the record has none. */
  readonly reply?: Reply | "OK" | "other" | "none" | undefined;
}

type Editable = { -readonly [K in keyof KeyOperation]: KeyOperation[K] };

export const isVersion = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

export class Versions {
  readonly #gaps: Gaps;
  readonly #names: Names;
  /** The operations that were given a version or a reply. */
  readonly #marked: Editable[] = [];
  readonly #replies = new Set<VersionFacts["reply"]>();
  #isCertain = false;
  #putsHaveVersions = false;
  /** This is true if some record has a version of 0, so the recorder does not omit zeros. */
  #writesZeros = false;
  #highestSeen = -1;
  /** The position of the first put without any outcome. */
  #silent: string | undefined;

  constructor(gaps: Gaps, names: Names) {
    this.#gaps = gaps;
    this.#names = names;
  }

  add(operation: HistoryOperation, { version, isArgument, reply }: VersionFacts, isCall: boolean): void {
    const { f } = operation;
    if (f !== "read" && f !== "write") return;
    const edited = operation as Editable;
    const wasMarked = edited.version !== undefined || edited.reply !== undefined;
    this.#writesZeros ||= version === 0;
    if (version !== undefined && isCall === (f === "write")) {
      edited.version = version;
      this.#putsHaveVersions ||= isCall;
      // A key's first put requires version 0, while versions that are results start at 1.
      if (isCall) this.#isCertain ||= isArgument === true || version === 0 || this.#names.isMapped("version");
      else this.#highestSeen = Math.max(this.#highestSeen, version);
    }
    if (f === "read" && reply === "ErrNoKey") edited.version ??= 0;
    if (f === "write" && reply !== undefined) {
      this.#replies.add(reply);
      if (reply === "none") this.#silent ??= this.#gaps.where;
      else if (reply !== "OK" && reply !== "other") edited.reply = reply;
    }
    if (!wasMarked && (edited.version !== undefined || edited.reply !== undefined)) this.#marked.push(edited);
  }

  /** Gives every operation a version, or none. Returns remarks for the user. May throw a `UsageError`. */
  end(operations: readonly HistoryOperation[]): string[] {
    const isOfLabs = (["OK", "ErrMaybe", "ErrNoKey"] as const).some((reply) => this.#replies.has(reply));
    const isVersioned = this.#isCertain || this.#replies.has("ErrVersion") || (isOfLabs && this.#highestSeen > 0);
    return isVersioned ? this.#complete(operations) : this.#remove();
  }

  #remove(): string[] {
    const remarks = new Set(this.#putsHaveVersions || this.#highestSeen > 0 ? ["versions are not checked"] : []);
    for (const operation of this.#marked) {
      if (operation.reply !== undefined) {
        remarks.add(`${operation.reply} is an unknown outcome`);
        [operation.returned, operation.returnedAt] = [Infinity, null];
      }
      operation.version = operation.reply = undefined;
    }
    return [...remarks];
  }

  #complete(operations: readonly HistoryOperation[]): string[] {
    this.#gaps.settle("version", "seenVersion");
    const ignored = this.#names.spell("ignore", "Version");
    const remarks = new Set([`versioned puts, as in MIT 6.5840 (or ${ignored})`]);
    if (this.#silent !== undefined && (this.#replies.has("OK") || this.#replies.size === 1))
      throw new UsageError(
        `${this.#silent}: error is missing in a versioned put; allowed: OK, ErrVersion, ErrNoKey or ErrMaybe, or ${ignored}`,
      );
    const omitsZeros = !this.#writesZeros && (this.#putsHaveVersions || this.#highestSeen === 1);
    for (const operation of operations) {
      const refuse = (what: string): never => {
        throw new UsageError(`${this.#gaps.file}:${callLine(operation)}: ${what}`);
      };
      const { f, version, returned } = operation as KeyOperation;
      if (f !== "read" && f !== "write") refuse(`${f} among versioned puts; allowed: get and put, or ${ignored}`);
      if (version !== undefined) continue;
      if (f === "write" && !omitsZeros)
        refuse(
          `version is missing; give one in every put, or use ${ignored} and ${this.#names.spell("fail", "ErrVersion")}`,
        );
      if (f === "write") remarks.add("a put without a version requires version 0");
      else if (returned < Infinity) remarks.add("a get without a version is checked by its value");
      (operation as Editable).version = f === "write" ? 0 : null;
    }
    return [...remarks];
  }
}
