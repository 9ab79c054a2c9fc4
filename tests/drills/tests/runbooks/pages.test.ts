import { commands } from "../../../../cli/commandLine/commands";
import { parseCommandLine } from "../../../../cli/base/command/parser";
import { nameCluster } from "../../../../cli/commands/init/names";
import { StackDocument } from "../../../../cli/commands/init/stackDocument";
import { features } from "../../../../platform/features";
import { quotedScreens } from "../../../support/quotedScreens";
import { drillNames, drills } from "../../harness/registry";
import { blocksOf, pages, stepOf, textOf } from "../../harness/runbooks/page";
import * as services from "../../harness/runbooks/services";

const command =
  /^(kubectl|talosctl|pulumi|hcloud|hybrid|make|bao|vault|mariadb|dig|helm|rclone|age|ssh) /m;
const knownInfo = /^(drill=[a-z-]+#[a-z-]+|values|hardware: .+)$/;

const captures = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, found = ""]) => found);

const drillOf = (step: string): string => step.slice(0, step.indexOf("#"));
/** Drills that run steps of a page. */
const drillsOf = (page: string): readonly string[] => [
  ...new Set(blocksOf(page).flatMap(({ step }) => (step === undefined ? [] : [drillOf(step)]))),
];

/** The default of `hybrid init`, and the target of a move. */
const stacks = ["main", "larger"];
const initialized = new StackDocument("hybrid");
nameCluster(initialized, "main");
const nodes = [...initialized.nodesAt("vps"), ...initialized.nodesAt("home")].map(
  ({ name }) => name,
);

/** A recorded screen has the names of the stack that printed it, and nobody types them. */
const withoutScreens = (text: string): string => text.replaceAll(quotedScreens, "");

const silent = { version: "", print: () => undefined, printError: () => undefined };
/** The words of each command in a block, and of each one with an option in the text. */
const hybridCommands = (page: string): readonly (readonly string[])[] =>
  [
    ...blocksOf(page).flatMap(({ content }) => captures(content, /(?:^|\| )hybrid ([^#&\n]+)/gm)),
    ...captures(textOf(page), /`hybrid ([^`]* --[^`]*)`/g),
  ].map((line) => line.trim().split(/\s+/));

/** Each returns what is wrong with a page. */
const rules: Readonly<Record<string, (page: string) => readonly unknown[]>> = {
  "says of every block of commands how it is tested": (page) =>
    blocksOf(page).filter(({ language, info, content }) =>
      language === "sh" ? !knownInfo.test(info) : command.test(content),
    ),
  "names only drills that exist": (page) =>
    [...drillsOf(page), ...captures(textOf(page), /\bNAME=([a-z-]+)/g)].filter(
      (drill) => !drillNames.includes(drill),
    ),
  "sets every variable that a drill sets": (page) => {
    const blocks = blocksOf(page);
    const values = blocks.filter(({ info }) => info === "values");
    const known = values.flatMap(({ content }) => captures(content, /(?:^|\s)([A-Z_]+)=/gm));
    return blocks
      .filter(({ step }) => step !== undefined)
      .flatMap(({ content }) => captures(content, /\$([A-Z_]+)\b/g))
      .filter((name) => !known.includes(name));
  },
  "uses variables and no <placeholders>": (page) =>
    blocksOf(page).filter(
      (block) => block.language === "sh" && /<[a-z][^<>|\n]*(?<! )>/.test(block.content),
    ),
  "keeps the stack file, which has the salt and the sealing key": (page) =>
    captures(textOf(page), /\b(pulumi stack rm [^`\n]+)/g).filter(
      (one) => !one.includes("--preserve-config"),
    ),
  "resets partitions, because a reset of the whole disk deletes the boot loader": (page) =>
    captures(
      textOf(page).replaceAll(/\\\n\s*/g, ""),
      /\b(talosctl [^`\n]*\breset\b[^`\n]*)/g,
    ).filter((one) => !one.includes("--system-labels-to-wipe")),
  "uses the names that 'hybrid init' writes": (page) => [
    ...captures(
      textOf(page),
      /(?:\bSTACK=|\bCLUSTER=(?!postgres)|--stack |\bpulumi .* -s )(\w+)/g,
    ).filter((name) => !stacks.includes(name)),
    ...captures(withoutScreens(textOf(page)), /\b([a-z]+(?:-[a-z]+)*-\d)\b/g).filter(
      (name) => /\b(talos|vps|home)-/.test(name) && !nodes.includes(name),
    ),
  ],
  "has only commands that 'hybrid' accepts": (page) =>
    hybridCommands(page).filter((words) => parseCommandLine(commands, words, silent) === "invalid"),
  "is in the index": (page) => (textOf("README.md").includes(`(${page}`) ? [] : [page]),
};

describe.each(pages())("the runbook %s", (page) => {
  it.each(Object.entries(rules))("%s", (_, rule) => {
    expect(rule(page)).toEqual([]);
  });
});

const steps = pages().flatMap((page) => blocksOf(page).flatMap(({ step = [] }) => step));

it("each step has its own name", () => {
  expect(steps.filter((step, index) => steps.indexOf(step) !== index)).toEqual([]);
});

it("the drills of services run every step that is marked with their name", () => {
  const commands = Object.values(services)
    .flatMap((one) => (typeof one === "object" ? Object.values<unknown>(one) : [one]))
    .join("\n");
  const names = drills
    .filter(({ name, programs }) => programs && !(name in features))
    .map(({ name }) => name);
  const unused = steps.filter(
    (step) => names.includes(drillOf(step)) && !commands.includes(stepOf(step)),
  );
  expect(unused).toEqual([]);
});
