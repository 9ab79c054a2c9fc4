import { describeDrills } from "./describeDrills";
import { sequences } from "./sequences";

describeDrills("the command line, through the life of a cluster", sequences.life);
