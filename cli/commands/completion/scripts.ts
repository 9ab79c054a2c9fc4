import { exitCodes, UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { completeWord } from "./completeWord";

/*
 * Each script passes the words up to the cursor to the typed command, and reads `<candidate>\t<description>` lines, or
 * the line `filesMark`. No script evaluates a candidate.
 */

export const filesMark = ":files";

const bash = `_hybrid() {
  local line
  COMPREPLY=()
  while IFS= read -r line; do
    if [[ $line == ${filesMark} ]]; then compopt -o default 2>/dev/null; else COMPREPLY+=("\${line%%$'\\t'*}"); fi
  done < <("\${1/#\\~/$HOME}" ${completeWord} "\${COMP_WORDS[@]:1:COMP_CWORD-1}" "$2" 2>/dev/null)
}
complete -F _hybrid hybrid`;

const zsh = `_hybrid() {
  local -a lines
  lines=(\${(f)"$(\${words[1]/#\\~/$HOME} ${completeWord} "\${(@Q)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)"})
  if [[ $lines[1] == ${filesMark} ]]; then
    compset -P '--*='
    _files
  else
    lines=(\${lines/$'\\t'/:})
    _describe hybrid lines
  fi
}
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
compdef _hybrid hybrid`;

const fish = `function __hybrid_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l program (string replace -r '^~' $HOME -- $words[1])
    type -q $program; or return
    set -e words[1]
    set -l lines ($program ${completeWord} $words "$current" 2>/dev/null)
    if test "$lines[1]" = ${filesMark}
        __fish_complete_path (string replace -r -- '^--[^=]*=' '' "$current")
    else
        string join \\n -- $lines
    end
end
complete -c hybrid -f -a '(__hybrid_complete)'`;

export const scripts: ReadonlyMap<string, string> = new Map(Object.entries({ bash, zsh, fish }));

export function run({ args: [shell = ""], terminal }: Invocation): number {
  const script = scripts.get(shell);
  if (script === undefined) {
    throw new UsageError(
      `<shell>: expected bash, zsh or fish, got ${JSON.stringify(shell)}`,
      "hybrid completion bash",
    );
  }
  // The file that gets it may lack its last line end.
  terminal.print(`\n# Completion of the command hybrid.\n${script}`);
  return exitCodes.success;
}
