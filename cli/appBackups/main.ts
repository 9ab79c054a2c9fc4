import { command } from "../base/command/runMain";
import { isOn } from "../stack/cluster/application";
import { runBackup, runList } from "../commands/app/backup/run";

/* Alias of `hybrid app backup` and `hybrid app backups`. Arguments: `backup <app> [<REPAIR> [<YES>]]`, or `list <app>`. */

const [action, name = "", repairs = "", yes = ""] = process.argv.slice(2);

command((interruption) => {
  const options = { json: false, repair: isOn("REPAIR", repairs), yes: isOn("YES", yes) };
  return (action === "list" ? runList : runBackup)({ args: [name], options, interruption });
});
