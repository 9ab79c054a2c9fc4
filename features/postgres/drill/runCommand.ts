import { command } from "../../../cli/base/command/runMain";
import { run } from "../../../cli/commands/feature/run";
import { extended } from "../../../cli/stack/context";
import { contextOfKubeconfig } from "../../../drills/harness/commandContext";
import { appBackups } from "../../../drills/grounds/daemons/volumes/bucket";
import { otherBackup, sectionsWith } from "../../../drills/grounds/realNode/postgres/deployment";
import { settingsOf } from "../../../drills/grounds/program";
import { withPlainBucket } from "./plainBucket";

/* `hybrid feature postgres` with the settings of the drill, which has no stack. */

const words = process.argv.slice(2).filter((one) => one !== "--other-stack");
const backup = process.argv.includes("--other-stack") ? otherBackup : appBackups;

command((interruption) => {
  const context = contextOfKubeconfig(process.env["KUBECONFIG"] ?? "", { interruption });
  const input = { args: ["postgres", ...words], options: {}, run: withPlainBucket(context.run) };
  return run(extended(context, { ...input, settings: settingsOf(sectionsWith({ backup })) }));
});
