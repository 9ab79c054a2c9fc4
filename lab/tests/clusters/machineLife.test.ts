import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("a cluster with an existing machine beside two VPS", sequences.machineLife);
