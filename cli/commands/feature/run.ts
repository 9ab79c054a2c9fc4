import { FixableError } from "../../../config/base/fixableError";
import { formatValue } from "../../../config/problems/problem";
import { features } from "../../../features";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { isCommand, parseCommandLine } from "../../base/command/parser";
import type { Command, Invocation } from "../../stack/command";
import { extended } from "../../stack/context";
import { sectionOf } from "../../stack/featureCommand";
import { runFeatureCommand } from "./defaultExport";
import { featureCommands } from "./shortNames";

/**
 * The command of an enabled feature that its words name.
 *
 * @returns undefined if no command of the feature has a definition
 * @throws Error if the words name none
 */
function commandOf(invocation: Invocation): Command | undefined {
  const { stack, settings } = invocation;
  const [key = "", ...words] = invocation.args;
  if (!Object.hasOwn(features, key)) {
    const enabled = settings.features?.map((candidate) => candidate.key).join(", ") ?? "";
    throw new FixableError(
      `feature: expected one that is on (${enabled || "none"}), got ${formatValue(key)}`,
      `correct the name, or add its section to Pulumi.${stack}.yaml`,
    );
  }
  sectionOf(invocation, key);
  const group = key === "remoteAccess" ? "device" : key;
  const own = featureCommands.filter(isCommand).filter(({ name }) => name.startsWith(`${group} `));
  if (own.length === 0) return undefined;
  const found = own.find(({ name }) => name === `${group} ${words[0] ?? ""}`);
  if (found !== undefined) return found;
  throw new UsageError(
    `${key}: expected a command, got ${formatValue(words.join(" "))}`,
    own.map(({ examples }) => examples[0]).join(", or "),
  );
}

/** `hybrid feature postgres restore latest from=old` is `hybrid postgres restore latest --from old`. */
export async function run(invocation: Invocation): Promise<number> {
  const command = commandOf(invocation);
  if (command === undefined) {
    const { directory, stack, settings, interruption } = invocation;
    const [key = "", ...args] = invocation.args;
    return runFeatureCommand(key, { directory, stack, settings, interruption, args });
  }
  const isOption = (word: string): boolean =>
    Object.keys(command.options ?? {}).some((name) => word.startsWith(`${name}=`));
  const words = invocation.args.slice(2).map((word) => (isOption(word) ? `--${word}` : word));
  const [group = "", verb = ""] = command.name.split(" ");
  // The stack is chosen already.
  const table = [
    { name: group, summary: "" },
    { ...command, stack: undefined },
  ];
  let problem = "";
  const parsed = parseCommandLine(table, [group, verb, ...words], {
    version: "",
    print: invocation.terminal.print,
    printError: (text) => (problem += text),
  });
  if (parsed === "help") return exitCodes.success;
  if (parsed === "invalid") throw new UsageError(problem.trimEnd());
  const input = { args: parsed.args, options: parsed.options as never };
  return (await command.load()).run(extended(invocation, input));
}
