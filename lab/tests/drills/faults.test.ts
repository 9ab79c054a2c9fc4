import { describeDrills } from "./describeDrills";
import { sequences } from "./sequences";

describeDrills("a cluster with faults", sequences.faults);
