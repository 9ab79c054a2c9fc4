import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("a cluster whose charts change", sequences.charts);
describeDrills("a cluster whose secrets change", sequences.secrets);
