import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("a cluster that loses applications", sequences.removeApp);
describeDrills("a cluster with generated keys", sequences.lastingKeys);
