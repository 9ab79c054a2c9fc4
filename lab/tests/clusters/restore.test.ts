import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("a cluster that loses its laptop and its home", sequences.restoreHome);
describeDrills("a cluster that loses its only node, then everything", sequences.restoreNode);
describeDrills("a cluster that moves", sequences.restoreMove);
describeDrills("a cluster of which only a worker is left", sequences.restoreEntry);
