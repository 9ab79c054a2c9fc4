import { runFeatureCommand } from "../../../cli/feature/featureCommand";
import { messageOf } from "../../../config/messageOf";
import { settingsWith, upgradedApps } from "./deployment";

/* `hybrid feature postgres …` with the settings of the drill, which has no stack. */

const { signal: interruption } = new AbortController();
const context = {
  directory: ".",
  stack: "drill",
  settings: settingsWith(upgradedApps),
  interruption,
};

runFeatureCommand("postgres", { ...context, args: process.argv.slice(2) }).then(
  (code) => (process.exitCode = code),
  (error: unknown) => {
    console.error(messageOf(error));
    process.exitCode = 1;
  },
);
