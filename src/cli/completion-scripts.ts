/** Generates the completion scripts for bash, zsh and fish. */
import { quoted } from "../sdk/text/shell.ts";

export interface Completed {
  readonly command: string;
  readonly summary: string;
  /** The choices for the command's argument, if it takes one of a few words. */
  readonly values: readonly string[];
  readonly flags: readonly {
    readonly name: string;
    readonly char: string | undefined;
    readonly description: string;
    /** This is null if the flag takes no value, and empty if its values are not known. */
    readonly values: readonly string[] | null;
  }[];
}

/** If nothing matches, the shell completes file names. */
const bash = (commands: readonly Completed[]): string => {
  const flags = commands.flatMap(({ command, flags: own }) =>
    own.flatMap(({ name, char, values }) =>
      values === null
        ? []
        : [`--${name}`, ...(char === undefined ? [] : [`-${char}`])].map((flag) => ({
            typed: `"${command} ${flag}"`,
            words: values.join(" "),
          })),
    ),
  );
  const afterFlag = [...Map.groupBy(flags, ({ words }) => words)].map(
    ([words, alike]) => `    ${alike.map(({ typed }) => typed).join("|")}) words="${words}";;`,
  );
  const others = commands.map(
    ({ command, values, flags: own }) =>
      `    "${command} "*) words="${[...values, ...own.map(({ name }) => `--${name}`)].join(" ")}";;`,
  );
  return `_paxbench() {
  local word="\${COMP_WORDS[COMP_CWORD]}" words="${commands.map(({ command }) => command).join(" ")}"
  if [ "$COMP_CWORD" -gt 1 ]; then
    words=
    case "\${COMP_WORDS[1]} \${COMP_WORDS[COMP_CWORD-1]}" in
${[...afterFlag, ...others].join("\n")}
    esac
  fi
  COMPREPLY=($(compgen -W "$words" -- "$word"))
}
complete -o default -F _paxbench paxbench`;
};

const fish = (commands: readonly Completed[]): string =>
  commands
    .flatMap(({ command, summary, values, flags }) => {
      const within = `complete -c paxbench -n '__fish_seen_subcommand_from ${command}'`;
      return [
        `complete -c paxbench -n __fish_use_subcommand -f -a ${command} -d ${quoted(summary)}`,
        ...(values.length > 0 ? [`${within} -f -a ${quoted(values.join(" "))}`] : []),
        ...flags.map(
          ({ name, char, description, values: known }) =>
            `${within} -l ${name}${char === undefined ? "" : ` -s ${char}`}${known === null ? "" : ` -r -a ${quoted(known.join(" "))}`} -d ${quoted(description)}`,
        ),
      ];
    })
    .join("\n");

export const scripts = {
  bash,
  zsh: (commands: readonly Completed[]): string => `autoload -U +X bashcompinit && bashcompinit\n${bash(commands)}`,
  fish,
} as const;

export type Shell = keyof typeof scripts;
