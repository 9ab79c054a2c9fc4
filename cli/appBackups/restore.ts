import { projectDirectory } from "../../config/root";
import { command } from "../base/command/runMain";
import { isOn } from "../stack/cluster/application";
import { run } from "../commands/app/backup/restoreApp";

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
