import { commandIdOf, noop, type CommandId } from "paxbench";
import { describe, expect, test } from "vitest";
import { Agreement } from "../../src/check/agreement.ts";

const [a, b] = [commandIdOf(1, 0), commandIdOf(2, 1)] as const;
type Decision = readonly [
  replica: number,
  position: number,
  command: CommandId,
  seq?: number,
  deps?: readonly number[],
];

const check = (decisions: readonly Decision[], restarts = true): string[] => {
  const agreement = new Agreement(3, { restarts });
  for (const [replica, position, command, seq, deps = []] of decisions)
    agreement.decided(replica, position, command, seq === undefined ? null : { seq, deps });
  return agreement.violations.map(({ detail }) => detail);
};

describe("replicas agree that decide", () => {
  test.each<[string, Decision[]]>([
    [
      "the same, at any pace and in any order",
      [
        [0, 1, a],
        [0, 2, b],
        [2, 2, b],
        [1, 1, a],
        [2, 1, a],
      ],
    ],
    [
      "one command at two positions, as after a retry",
      [
        [0, 1, a],
        [0, 2, a],
        [1, 2, a],
        [1, 1, a],
      ],
    ],
    [
      "the same attributes",
      [
        [0, 1, a, 3, [0, 7]],
        [1, 1, a, 3, [0, 7]],
      ],
    ],
    [
      "a no-op",
      [
        [0, 1, noop.id],
        [1, 1, noop.id],
      ],
    ],
    [
      "the same again, as after a restart",
      [
        [0, 1, a],
        [1, 1, a],
        [2, 1, a],
        [0, 1, a],
      ],
    ],
  ])("%s", (_, decisions) => {
    expect(check(decisions)).toEqual([]);
    expect(check(decisions, false)).toEqual([]);
  });
});

describe("replicas disagree that decide", () => {
  test("a position anew that all had decided, restarts or not", () => {
    const decisions = [
      [0, 7, a],
      [1, 7, a],
      [2, 7, a],
      [1, 7, b],
    ] as const;
    expect(check(decisions, false)).toEqual([
      "position 7: replica 1 decided 1.2, but everybody had decided 0.1 there before",
    ]);
    expect(check(decisions)).toHaveLength(1);
  });

  test.each<[string, Decision[], string]>([
    [
      "two commands",
      [
        [0, 7, a],
        [2, 7, b],
      ],
      "position 7: replica 2 decided 1.2, but replica 0 decided 0.1 there before",
    ],
    [
      "a command and a no-op",
      [
        [1, 7, noop.id],
        [0, 7, a],
      ],
      "position 7: replica 0 decided 0.1, but replica 1 decided no-op there before",
    ],
    [
      "another seq",
      [
        [0, 7, a, 1, [0, 4]],
        [1, 7, a, 2, [0, 4]],
      ],
      "position 7: replica 1 decided 0.1 (seq 2, deps 0,4), but replica 0 decided 0.1 (seq 1, deps 0,4) there before",
    ],
    [
      "other deps",
      [
        [0, 7, a, 1, [0, 4]],
        [1, 7, a, 1, [0, 5]],
      ],
      "position 7: replica 1 decided 0.1 (seq 1, deps 0,5), but replica 0 decided 0.1 (seq 1, deps 0,4) there before",
    ],
    [
      "fewer deps",
      [
        [0, 7, a, 1, [0, 4]],
        [1, 7, a, 1, [0]],
      ],
      "position 7: replica 1 decided 0.1 (seq 1, deps 0), but replica 0 decided 0.1 (seq 1, deps 0,4) there before",
    ],
    [
      "another seq without deps",
      [
        [0, 7, a, 1],
        [1, 7, a, 2],
      ],
      "position 7: replica 1 decided 0.1 (seq 2, deps none), but replica 0 decided 0.1 (seq 1, deps none) there before",
    ],
    [
      "attributes, or none",
      [
        [0, 7, a],
        [1, 7, a, 2],
      ],
      "position 7: replica 1 decided 0.1 (seq 2, deps none), but replica 0 decided 0.1 there before",
    ],
    [
      "another command than they did themselves",
      [
        [1, 7, a],
        [1, 7, b],
      ],
      "position 7: replica 1 decided 1.2, but replica 1 decided 0.1 there before",
    ],
  ])("%s", (_, decisions, detail) => {
    expect(check(decisions)).toEqual([detail]);
    expect(check(decisions, false)).toEqual([detail]);
  });

  test("with what all had decided, when they come back", () => {
    expect(
      check([
        [0, 7, a],
        [1, 7, a],
        [2, 7, a],
        [1, 7, b],
      ]),
    ).toHaveLength(1);
  });

  test("is told ten times, not a million", () => {
    const everywhere = Array.from({ length: 1000 }, (_, position): Decision[] => [
      [0, position, a],
      [1, position, b],
    ]);
    expect(check(everywhere.flat())).toHaveLength(10);
  });
});

test("nothing is checked if no replica reports a decision", () => {
  const agreement = new Agreement(3, { restarts: false });
  expect(agreement.examined).toBe(0);
  for (const replica of [0, 1, 2]) agreement.decided(replica, 0, a, null);
  expect(agreement.examined).toBe(3);
});
