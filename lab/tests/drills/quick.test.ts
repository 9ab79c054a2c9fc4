import { describeDrills } from "./describeDrills";
import { stackFileWithOlderOrder, testPlanGuard } from "./planGuard";
import { sequences } from "./sequences";

describeDrills("a deployed cluster", sequences.quick, {
  stackFile: stackFileWithOlderOrder,
  more: testPlanGuard,
});
