/** A finding is a statement about the results, with the numbers that support it. */
export interface Finding {
  readonly text: string;
  readonly exact: string;
}
