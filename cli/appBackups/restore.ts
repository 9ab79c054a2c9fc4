import { projectDirectory } from "../../config/root";
import { command } from "../shared/command";
import { isOn } from "./application";
import { run } from "./restoreApp";

/* Alias of `hybrid app restore`. Arguments: `<app> [backup] [1] [volume]`. */

const [name = "", at, replaces = "", volume = ""] = process.argv.slice(2);

command((interruption) =>
  run({
    directory: projectDirectory(),
    args: [name],
    options: {
      at,
      volume: volume === "" ? undefined : volume,
      replace: isOn("REPLACE", replaces),
      all: false,
      only: [],
      stack: undefined,
    },
    interruption,
  }),
);
