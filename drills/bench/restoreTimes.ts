import { readFileSync } from "node:fs";
import path from "node:path";
import { run } from "../../config/base/processes";
import { program } from "../../config/base/root";
import { LabError } from "../../lab/lab";
import type { Bench } from "../harness/bench";

/** The data step of a restore against plain restic. It needs the tools of the drill `volumes`. */
export const restore: Bench = {
  name: "restore",
  title: "Restore",
  run: async (directory, say, signal) => {
    say("a backup of 20,000 files, and its restores …");
    const file = path.join(directory, "table.md");
    const args = [...program("drills/backups/volumes/main.ts"), "--bench", file];
    const { code, output } = await run(process.execPath, args, { signal });
    if (code !== 0) throw new LabError(`restore: the drill has failed:\n${output}`);
    return readFileSync(file, "utf8");
  },
};
