import { describeDrills } from "./describeDrills";
import { sequences } from "./sequences";

describeDrills("killed runs", sequences.interrupted);
