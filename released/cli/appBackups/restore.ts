import { isSwitchedOn, optionWords, runAlias } from "../../../cli/commandLine/alias";

/* Alias of `hybrid app restore`. Arguments: `<app> [backup] [1] [volume]`. */

runAlias(([name = "", at, replaces = "", volume]) => {
  const options = optionWords({ at, volume, replace: isSwitchedOn("REPLACE", replaces) });
  return ["app", "restore", ...options, "--", name];
});
