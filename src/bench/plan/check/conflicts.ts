/** The conflicts between valid settings that a later step can resolve by leaving something out. */
import { UsageError } from "../../../sdk/core/errors.ts";

/** Its `keys` name the settings that do not go together. A function returns undefined if it finds no conflict. */
export type Conflict = UsageError | undefined;

/** Says that one protocol cannot run with settings that may suit others. */
export class UnfitProtocol extends UsageError {
  readonly protocol: string;

  constructor(protocol: string, message: string, keys: readonly string[]) {
    super(message);
    this.protocol = protocol;
    this.about(...keys);
  }
}

/** Says that a `--set` has no effect on any run of a plan. */
export class UnusedSetting extends UsageError {
  readonly setting: string;

  constructor(setting: string, reason: string, keys: readonly string[]) {
    super(`--set ${setting}: ${reason}`);
    this.setting = setting;
    this.about(...keys);
  }
}
