import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("a cluster whose nodes are lost and replaced", sequences.changes);
