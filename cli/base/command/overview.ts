import { table } from "../terminal/table";

/** The commands of a usual day, each with what it does. */
const everyday = [
  ["up", "show what your edits of the stack file change, ask, and deploy"],
  ["status", "show what runs, and why something is down"],
  ["app logs", "print the logs of an application"],
  ["app update", "update the applications, after a backup"],
  ["backups", "list the backups, and what has none"],
];

/** The other commands by their first word. One that is not named here belongs to a feature. */
const groups: Readonly<Record<string, readonly string[]>> = {
  Start: ["init", "preview", "lab", "import", "map", "node", "secret"],
  Applications: ["app", "outdated"],
  Backups: ["backup", "restore", "sheet", "state"],
  Cluster: ["doctor", "verify", "upgrade", "replace-node", "recover", "credentials", "destroy"],
  Scripts: ["render", "plan-guard", "tools", "completion"],
  Features: [],
};

/** All commands on one screen. @param names as they are typed */
export function overview(names: readonly string[]): string {
  const firstWords = [...new Set(names.map((name) => name.replace(/ .*/, "")))];
  const entryOf = (word: string): string => {
    const below = names
      .filter((name) => name.startsWith(`${word} `))
      .map((name) => name.slice(word.length + 1));
    if (below.length === 0) return word;
    return `${word} ${names.includes(word) ? `[${below.join("|")}]` : below.join("|")}`;
  };
  const named = [...Object.values(groups).flat(), ...everyday.map(([name]) => name)];
  const rows = Object.entries(groups).flatMap(([title, words]) => {
    const own = words.length > 0 ? words : firstWords.filter((word) => !named.includes(word));
    const lines =
      own
        .map(entryOf)
        .join(",  ")
        .match(/\S.{0,83}(?= {2}|$)/g) ?? [];
    return lines.map((line, index) => [index === 0 ? title : "", line.replaceAll(",  ", ", ")]);
  });
  return [
    "Usage: hybrid <command> [options]",
    "Runs one Talos Kubernetes cluster on Hetzner, at home, or on both.",
    "",
    "Every day",
    table(everyday),
    "",
    "All commands. 'hybrid <command> --help' explains one, and 'hybrid --version' prints the version.",
    table(rows),
    "",
  ].join("\n");
}
