import { isSwitchedOn, optionWords, runAlias } from "../../../cli/commandLine/alias";

/* Alias of `hybrid app backup` and `hybrid app backups`. Arguments: `backup <app> [<REPAIR> [<YES>]]`, or `list <app>`. */

runAlias(([action, name = "", repairs = "", yes = ""]) => {
  const options = { repair: isSwitchedOn("REPAIR", repairs), yes: isSwitchedOn("YES", yes) };
  return [
    "app",
    ...(action === "list" ? ["backups"] : ["backup", ...optionWords(options)]),
    "--",
    name,
  ];
});
