import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import { drills, needs } from "./drills";
import { directory, openStage } from "./stage";

runInside(
  __filename,
  () => missingPrerequisites(needs),
  async () => {
    try {
      return await runDrills(await openStage(), drills);
    } finally {
      keepLogs(directory);
    }
  },
);
