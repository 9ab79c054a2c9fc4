import { describeDrills } from "./describeDrills";
import { sequences } from "./sequences";

describeDrills("a cluster whose charts change", sequences.charts);
describeDrills("a cluster whose secrets change", sequences.secrets);
