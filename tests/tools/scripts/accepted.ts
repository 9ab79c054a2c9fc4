/*
 * The findings of the linters that are no faults. A rendered script has no directives: a changed text restarts its pods,
 * and a changed `trim.sh` builds its tool again.
 */

interface Accepted {
  /** Codes of ShellCheck, or messages of Pyflakes. */
  readonly codes: readonly (number | string)[];
  /** The lines that may have the finding. Default: all. */
  readonly lines?: RegExp;
  /** Default: all scripts. */
  readonly origin?: RegExp;
  readonly reason: string;
}

const accepted: readonly Accepted[] = [
  {
    codes: ["'time' imported but unused"],
    lines: /^import json, os, sys, time, urllib/,
    reason: "three scripts start with api.py, and one of them waits",
  },
  { codes: [1007], lines: /\w= \w/, reason: "an empty value before another word" },
  { codes: [2015], reason: "`a && b || c` is meant: c handles the failure of a or b" },
  { codes: [2016], reason: "single quotes keep the `$` for another interpreter" },
  { codes: [2153], reason: "variables in capitals come from the container's environment" },
  {
    codes: [1091, 2103, 2154, 2164],
    origin: /\/(trim|skeleton|boot)\.sh$/,
    reason: "it continues another script, which sets its variables and `set -e`",
  },
  { codes: [1091], lines: /source \.\/trim\.sh/, reason: "each module has its own trim.sh" },
  { codes: [1091], lines: /\. \/entrypoint\.sh/, reason: "the image has this file" },
  { codes: [1087], lines: /\$bucket\[\[:space:\]\]/, reason: "a class of grep; sh has no arrays" },
  { codes: [2002], lines: /cat \S+ 2>\/dev\/null \|/, reason: "a missing file counts as empty" },
  { codes: [2034], lines: /\bfor attempt in |^ *attempt=0$/, reason: "a counter of attempts" },
  { codes: [2043], lines: /for server in /, reason: "Vault can have one server" },
  { codes: [2059], lines: /printf "\$(1|hash)"/, reason: "the format turns `\\x..` into bytes" },
  {
    codes: [2155],
    lines: /PG_VERSION/,
    reason: "the data directory of a running server has this file",
  },
  { codes: [2254], lines: /in \$BUCKETS\)/, reason: "the variable is a pattern" },
  { codes: [3045], lines: /ulimit -n/, reason: "dash and BusyBox have this option" },
  {
    codes: [3045],
    lines: /read -r -d '' file/,
    reason: "only the BusyBox of restic's image gets here",
  },
  {
    codes: [2044, 2046],
    lines: /\$\(find (\/logins|"\$volume" -mindepth 1 -type d -user 0)/,
    reason: "the names of logins and of mount points have no spaces",
  },
  {
    codes: [2046, 2086],
    lines:
      /\$(ids|surplus)\b|\$\{(PACKS|TRUNCATED):-\}|repair snapshots \$\(awk|set -- \$\(stat -f|echo \$index \$code \$output/,
    reason: "a list of words is split on purpose",
  },
  {
    codes: [2046, 2086],
    lines: /\[ \$attempt = |\$\(date -u \+[\w%-]+\)|api (registries|projects) -d/,
    reason: "the values are numbers, times or fixed names, without spaces or wildcards",
  },
];

export const isAccepted = (code: number | string, line: string, where: string): boolean =>
  accepted.some(
    ({ codes, lines = /^/, origin = /^/ }) =>
      codes.includes(code) && lines.test(line) && origin.test(where),
  );
