import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("'hybrid destroy' of each example", sequences.destroy);
