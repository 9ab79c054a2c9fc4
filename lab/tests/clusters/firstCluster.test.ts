import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("a cluster from 'hybrid init' and 'hybrid up'", sequences.firstCluster);
