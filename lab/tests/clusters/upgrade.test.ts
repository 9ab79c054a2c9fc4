import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("a cluster that is upgraded", sequences.upgrade);
describeDrills("a cluster of one node", sequences.upgradeOneNode);
