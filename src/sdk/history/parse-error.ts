/**
 * An error in a history or a trace. The message says what is wrong and what is allowed. If `line` is not set, the error
 * is on the line that is being read.
 */
export class ParseError extends Error {
  readonly line: number | undefined;

  constructor(message: string, line?: number) {
    super(message);
    this.line = line;
  }
}

export const reject = (what: string): never => {
  throw new ParseError(what);
};
