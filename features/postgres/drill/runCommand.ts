import { runFeatureCommand } from "../../../cli/stack/featureCommand";
import { messageOf } from "../../../config/messageOf";
import { appBackups } from "../../../lab/volumes/bucket";
import { otherBackup, settingsWith } from "./deployment";

/* `hybrid postgres` with the settings of the drill, which has no stack. */

const args = process.argv.slice(2).filter((one) => one !== "--other-stack");
const backup = process.argv.includes("--other-stack") ? otherBackup : appBackups;
const { signal: interruption } = new AbortController();
const context = {
  directory: ".",
  stack: "drill",
  settings: settingsWith({ backup }),
  interruption,
};

runFeatureCommand("postgres", { ...context, args }).then(
  (code) => (process.exitCode = code),
  (error: unknown) => {
    console.error(messageOf(error));
    process.exitCode = 1;
  },
);
