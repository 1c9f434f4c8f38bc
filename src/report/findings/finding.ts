/** A finding is a statement about the results, with the numbers that support it. */
export interface Finding {
  readonly text: string;
  readonly exact: string;
}

export interface FindingGroup {
  readonly items: readonly string[];
  /** The numbers that support each item. */
  readonly exact: readonly string[];
  /** This is set if the opening table of the section says the same, so that the items need no prominent place. */
  readonly repeatsTable?: true;
}

export function groupOf(findings: readonly Finding[]): FindingGroup {
  return { items: findings.map(({ text }) => text), exact: findings.map(({ exact }) => exact) };
}

/** Returns no group if there are no findings. */
export function groupsOf(findings: readonly Finding[]): FindingGroup[] {
  return findings.length === 0 ? [] : [groupOf(findings)];
}
