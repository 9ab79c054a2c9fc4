import { readFileSync } from "node:fs";
import path from "node:path";
import { run } from "../../../base/processes";
import { program } from "../../../base/root";
import { LabError } from "../../../lab/lab";
import type { Bench, Figure } from "../harness/bench";

/** The data step of a restore against plain restic. It needs the tools of the drill `volumes`. */
export const restore: Bench = {
  name: "restore",
  method:
    "Both sides restore 20,000 files of 8 KiB and three of 48 MiB into an empty volume, through the backup server. Each request to the bucket is delayed by 40 ms. Both run the same restic with an empty cache, and our side also starts its Job.",
  run: async (directory, say, signal) => {
    say("a backup of 20,000 files, and its restores …");
    const file = path.join(directory, "figures.json");
    const args = [...program("tests/drills/backups/volumes/main.ts"), "--bench", file];
    const { code, output } = await run(process.execPath, args, { signal });
    if (code !== 0) throw new LabError(`restore: the drill has failed:\n${output}`);
    return JSON.parse(readFileSync(file, "utf8")) as readonly Figure[];
  },
};
