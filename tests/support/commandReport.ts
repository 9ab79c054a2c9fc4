import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { commands } from "../../cli/commandLine/commands";
import type { CommandDefinition } from "../../cli/base/command/definition";
import { exitCodes } from "../../cli/base/command/exitCodes";
import { flagsOf, isCommand, optionsOf } from "../../cli/base/command/parser";
import { coreChecks } from "../../cli/health/doctor";
import { root } from "../../config/base/root";
import { rules } from "../../policies/rules";

/* `node start.js tests/support/commandReport.ts` prints `commands.txt` of a release. */

function linesOf(command: CommandDefinition): readonly string[] {
  const words = (command.arguments ?? []).map(({ name }) => name);
  const options = optionsOf(command).map(([name, one]) => ({
    ...one,
    flag: flagsOf(name, { description: "" }),
  }));
  const required = [
    ...words.filter((word) => word.startsWith("<")).map(() => "<>"),
    ...options.filter(({ isRequired }) => isRequired).map(({ flag }) => flag),
  ];
  return [
    ["requires", ...required].join(" "),
    ...words.map((word, index) => `argument ${index + 1}${word.includes("...") ? "..." : ""}`),
    ...options.flatMap(({ flag, value, short, choices = [], repeats }) => [
      value === undefined ? flag : `${flag} <>`,
      ...(short === undefined ? [] : [`${flag} as -${short}`]),
      ...(repeats ? [`${flag} repeats`] : []),
      ...choices.map((choice) => `${flag} ${choice}`),
    ]),
  ].map((line) => `hybrid ${command.name}: ${line}`);
}

/** One line for each thing that a script or a pipeline of an owner can name. */
export const commandReport = (): readonly string[] => [
  ...commands.filter(isCommand).flatMap(linesOf),
  ...coreChecks().map(({ name }) => `hybrid doctor: --only ${name}`),
  ...Object.entries(exitCodes).map(([name, code]) => `exit code ${code}: ${name}`),
  ...(readFileSync(path.join(root, "Makefile"), "utf8").match(/^[a-z-]+(?=:.*## )/gm) ?? []).map(
    (target) => `make ${target}`,
  ),
  ...globSync("{released/,}cli/**/main.ts", { cwd: root })
    .map((file) => file.replace(/^released\//, ""))
    .sort()
    .map((file) => `script ${file}`),
  ...rules.map(({ name }) => `rule ${name}`),
];

if (process.argv[1] === __filename) console.log(commandReport().join("\n"));
