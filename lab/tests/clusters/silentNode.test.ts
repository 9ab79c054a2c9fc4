import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("a first deployment whose node does not answer", sequences.silentNode);
describeDrills("a cluster with generated keys", sequences.lastingKeys);
