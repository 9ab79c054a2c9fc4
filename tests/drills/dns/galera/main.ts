import { runInside } from "../../grounds/daemons/inside";
import { dnsNeeds, missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { runDrills, keepLogs, options } from "../../grounds/daemons/run";
import { faults, fromBackup } from "./drills";
import { fromDump } from "./dump";
import { galeraDirectory, openStage } from "../../grounds/daemons/galera/stage";

/*
 * `node start.js tests/drills/dns/galera/main.ts [--only <part of a name>] [--report <file>] [--logs <directory>]`:
 * the Galera drill. SOAK=1 repeats every fault 40 times. Exit code 0: passed; 1: failed; 3: a prerequisite is
 * missing.
 */

const rounds = Array.from({ length: options.soak ? 40 : 1 }, () => faults);

runInside(
  __filename,
  () =>
    missingPrerequisites({
      ...dnsNeeds,
      commands: { ...dnsNeeds.commands, age: "age", rclone: "rclone" },
    }),
  async () => {
    try {
      return await runDrills(await openStage(), [...rounds.flat(), fromBackup, fromDump]);
    } finally {
      keepLogs(galeraDirectory);
    }
  },
);
