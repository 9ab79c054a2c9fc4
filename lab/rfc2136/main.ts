import { runInside } from "../daemons/inside";
import { missingPrerequisites } from "../daemons/prerequisites";
import { keepLogs, runDrills } from "../daemons/run";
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
