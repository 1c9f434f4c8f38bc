/**
 * With partitions, the key space is cut into ranges, and a client has a session with each range. The number of a request's
 * client says which: it is `client × ranges + range`. So replicas need not know the bounds of ranges.
 */

/** The index of a range, in the order of keys. */
export type RangeId = number;

/** One stay of a range in a group. `epoch` counts the moves of the range before it. */
export interface Tenure {
  readonly range: RangeId;
  readonly epoch: number;
}

/** Returns the range of a key. `splits` has the first key of each range but the first, in the order of `<`. */
export const rangeOf = (splits: readonly string[], key: string): RangeId => {
  let low = 0;
  for (let high = splits.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (splits[middle]! <= key) low = middle + 1;
    else high = middle;
  }
  return low;
};

/** The clients of gateways have the numbers from the first of these on, and operators those from the second. */
export const [firstGatewayClient, firstOperator] = [2 ** 49, 2 ** 50];

/** The clients with numbers from here on are the nodes' own agents, which register the nodes and move ranges. */
export const firstAgent = 2 ** 51;
