import { command } from "../../../../cli/base/command/runMain";
import { isCommand, parseCommandLine } from "../../../../cli/base/command/parser";
import { featureCommands } from "../../../../cli/commands/feature/shortNames";
import { extended } from "../../../../cli/stack/context";
import { contextOfKubeconfig } from "../../harness/commandContext";
import { appBackups } from "../../grounds/daemons/volumes/bucket";
import { otherBackup, sectionsWith } from "../../grounds/realNode/postgres/deployment";
import { settingsOf } from "../../grounds/program";
import { withPlainBucket } from "./plainBucket";

/* `hybrid postgres` with the settings of the drill, which has no stack. */

const words = process.argv.slice(2).filter((one) => one !== "--other-stack");
const backup = process.argv.includes("--other-stack") ? otherBackup : appBackups;

command(async (interruption) => {
  const context = contextOfKubeconfig(process.env["KUBECONFIG"] ?? "", { interruption });
  const { print } = context.terminal;
  const table = featureCommands.map((one) => (isCommand(one) ? { ...one, stack: undefined } : one));
  const parsed = parseCommandLine(table, ["postgres", ...words], {
    version: "",
    print,
    printError: print,
  });
  if (typeof parsed === "string") throw new Error(`no command: postgres ${words.join(" ")}`);
  const input = { args: parsed.args, options: parsed.options as never };
  const ofDrill = {
    run: withPlainBucket(context.run),
    settings: settingsOf(sectionsWith({ backup })),
  };
  return (await parsed.definition.load()).run(extended(context, { ...input, ...ofDrill }));
});
