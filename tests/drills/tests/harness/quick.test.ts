import { describeDrills } from "./describeDrills";
import { stackFileWithOlderOrder, testPlanGuard } from "./planGuard";

// `secrets` is the first, because it watches the deployment.
describeDrills("a deployed cluster", ["secrets", "again", "lose-vps", "lose-home"], {
  stackFile: stackFileWithOlderOrder,
  more: testPlanGuard,
});
