import { globSync, readdirSync } from "node:fs";
import { readFileSync } from "node:fs";
import path from "node:path";
import { isCommand, type ParsedCommand } from "../../../cli/base/command/parser";
import { commands } from "../../../cli/commandLine/commands";
import { commandPage, commandReference } from "../../../cli/schema/commandReference";
import { root } from "../../../base/root";
import { parseWords, wordsOf } from "../../support/commandLine";

const parse = (line: string) => parseWords(wordsOf(line).slice(1));

function accepted(line: string) {
  const { parsed, stderr } = parse(line);
  if (typeof parsed === "string") throw new Error(`${line}: ${stderr}`);
  return parsed;
}

describe.each(commands.filter(isCommand))("hybrid $name", (definition) => {
  const { name, examples } = definition;

  it("accepts its examples", () => {
    for (const example of examples) expect(accepted(example).definition).toBe(definition);
  });

  it("has a help with its examples", () => {
    const { parsed, stdout } = parse(`hybrid ${name} --help`);
    expect(parsed).toBe("help");
    for (const text of [`Usage: hybrid ${name}`, ...examples]) expect(stdout).toContain(text);
  });

  it("refuses an unknown option, and names the help", () => {
    const { parsed, stderr } = parse(examples[0].replace(name, `${name} --unknown`));
    expect(parsed).toBe("invalid");
    expect(stderr).toMatch(new RegExp(`unknown option '--unknown'[^]*'hybrid ${name} --help'`));
  });
});

it.each(["hybrid secret --help", "hybrid help state"])(
  "'%s' lists commands and examples",
  (line) => {
    const { parsed, stdout } = parse(line);
    expect(parsed).toBe("help");
    expect(stdout).toMatch(/Commands:\n {2}\w[^]*Examples:\n {2}hybrid /);
  },
);

it("lists every command in its help, and the commands of every feature", () => {
  const { stdout } = parse("hybrid --help");
  const withCommands = globSync("features/*/command.ts", { cwd: path.join(root, "platform") }).map(
    (file) => path.basename(path.dirname(file)),
  );
  expect(withCommands).toContain("login");
  const names = [
    ...commands.filter(isCommand).map(({ name }) => name),
    ...withCommands.map((key) => (key === "remoteAccess" ? "device" : key)),
  ];
  const isListed = (name: string): boolean => {
    const [first, second = ""] = name.split(" ");
    return new RegExp(`(  |, )${first}\\b${second && ` \\S*\\b${second}\\b`}`).test(stdout);
  };
  expect(names.filter((name) => !isListed(name))).toEqual([]);
});

it.each(["hybrid", "hybrid --help", "hybrid help"])("'%s' fits one screen", (line) => {
  const screen = parse(line).stdout.replace(root, "node_modules/hybrid");
  expect(screen).toBe(readFileSync(path.join(root, "tests/screens/help.txt"), "utf8"));
  expect(screen.split("\n").length).toBeLessThan(24);
});

it.each(["status", "outdated", "app password wiki"])(
  "'hybrid %s' gets the stored passphrase, for encrypted settings",
  (line) => {
    const { definition } = parseWords(line.split(" ")).parsed as ParsedCommand;
    expect(definition.needs?.({} as never)).toEqual({ tools: [], passphrase: "stored" });
  },
);

it("names the folder of the manual in its help", () => {
  const [, folder = ""] = /messages name are in (.+)\n$/.exec(parse("hybrid --help").stdout) ?? [];
  expect(readdirSync(folder)).toContain("runbooks");
});

it.each([
  ["hybrid previw", "Did you mean preview?"],
  ["hybrid secrt", "Did you mean secret?"],
  ["hybrid logs wiki", "For an application: hybrid app logs <app>"],
  ["hybrid app stop wiki", "add 'stopped: true' to its entry"],
  ["hybrid app remove wiki", "delete its entry"],
  ["hybrid app pull wiki", "hybrid app update"],
  ["hybrid secret", "Commands:"],
  ["hybrid lab dwon", "too many arguments"],
  ["hybrid upgrade prod", "too many arguments"],
  ["hybrid replace-node", "missing required argument 'node'"],
  ["hybrid replace-node a --delete-data=no", "unknown option"],
  ['hybrid recover --stack ""', "Fix: give the name"],
  ["hybrid upgrade --stack --yes", "Fix: give the name"],
  ["hybrid upgrade --stack a --stack b", "Fix: give it once"],
])("refuses '%s'", (line, message) => {
  const { parsed, stderr } = parse(line);
  expect(parsed).toBe("invalid");
  expect(stderr).toContain(message);
});

it("does not print a secret that is given as an argument", () => {
  const { parsed, stderr } = parse("hybrid secret set hcloudToken hunter2");
  expect(parsed).toBe("invalid");
  expect(stderr).not.toContain("hunter2");
});

it("gives each option a value of its type", () => {
  expect(accepted("hybrid doctor").options).toEqual({ stack: undefined, only: [], json: false });
  expect(accepted("hybrid doctor --only a -s mine --json --only=b").options).toEqual({
    stack: "mine",
    only: ["a", "b"],
    json: true,
  });
});

it.each([
  ["hybrid recover", "lab/recover/main.ts"],
  ["hybrid upgrade --gpu", "lab/labCommand.ts upgrade --stack=lab --gpu"],
  ["hybrid replace-node a", "lab/labCommand.ts replace-node --stack=lab -- a"],
  [
    "hybrid replace-node a --delete-data",
    "lab/labCommand.ts replace-node --stack=lab --delete-data -- a",
  ],
])("'%s --stack lab' starts %s", (line, expected) => {
  const { definition, args, options } = accepted(line);
  const interruption = new AbortController().signal;
  const invocation = { directory: root, stack: "lab", args, interruption };
  expect(definition.onLab?.({ ...invocation, options: options as never })?.join(" ")).toBe(
    expected,
  );
});

it(`${commandPage} equals the output of 'make schema'`, () => {
  expect(readFileSync(path.join(root, commandPage), "utf8")).toBe(commandReference());
});
