/** Finds the cluster sizes and the kinds of fault that the fuzzer may draw for a protocol. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import { accepts } from "../../hosts/plugins/modules.ts";
import { drawnSizes, type CaseLimits } from "./case.ts";

/** The result is a value for `CaseLimits.sizes`. A Byzantine protocol gets only sizes at which it tolerates a traitor, if it has any. */
export const sizesFor = (protocol: Protocol, options: object): number[] => {
  const sizes = drawnSizes.filter((replicas) => accepts(protocol, options, replicas));
  const withTraitors = sizes.filter((replicas) => capabilitiesOf(protocol).toleratedTraitors(replicas, options) > 0);
  return withTraitors.length > 0 ? withTraitors : sizes;
};

/** Returns the limits that follow from the protocol alone. */
export const limitsFor = (protocol: Protocol, options: object): CaseLimits & { readonly sizes: readonly number[] } => {
  const { changesMembers, byzantine, registers } = capabilitiesOf(protocol);
  return {
    sizes: sizesFor(protocol, options),
    changesMembers,
    ...(byzantine && { traitors: "tolerated" }),
    ...(registers && { service: false }),
  };
};
