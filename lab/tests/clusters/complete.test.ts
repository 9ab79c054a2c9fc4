import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("the complete hybrid cluster", sequences.completeHybrid);
describeDrills("the complete home platform", sequences.completeHome);
