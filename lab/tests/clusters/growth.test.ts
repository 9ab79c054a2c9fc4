import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("a cluster that starts on one VPS", sequences.growth);
describeDrills("a cluster that starts on one VM", sequences.growthAtHome);
