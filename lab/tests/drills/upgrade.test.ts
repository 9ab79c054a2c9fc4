import { describeDrills } from "./describeDrills";
import { sequences } from "./sequences";

describeDrills("a cluster that is upgraded", sequences.upgrade);
