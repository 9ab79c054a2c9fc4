import { command } from "../shared/command";
import { isOn } from "./application";
import { run } from "./restoreVolumes";

/* Alias of `hybrid app restore`. Arguments: `<app> [backup] [1] [volume]`. */

const [name = "", at, replaces = "", volume] = process.argv.slice(2);

command((interruption) =>
  run({ args: [name], options: { at, volume, replace: isOn("REPLACE", replaces) }, interruption }),
);
