/** Resolves a replica that `--leader` or a scenario names by its site or its number. */
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import { parseWhole, spelled } from "../../../sdk/core/spelling.ts";
import { notice } from "../../../sdk/text/notices.ts";

/** A site's name takes precedence over a number. Returns undefined if neither matches. */
export const replicaNamed = (text: string, sites: readonly string[]): ReplicaId | undefined => {
  const site = spelled(text, sites);
  const byNumber = parseWhole(text, 0, sites.length - 1);
  if (site === undefined) {
    const alike = sites.find((name, at) => byNumber !== undefined && at !== byNumber && parseWhole(name) === byNumber);
    if (alike !== undefined)
      notice(
        `${text} is taken for the replica of that number, which is at ${sites[byNumber!]!}, not for the site ${alike}`,
      );
    return byNumber;
  }
  const bySite = sites.indexOf(site);
  if (byNumber !== undefined && byNumber !== bySite)
    notice(`${site} is taken for the site of that name, whose replica has the number ${bySite}`);
  return bySite;
};
