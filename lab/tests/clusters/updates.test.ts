import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("a cluster that takes broken and killed updates", sequences.updates);
describeDrills("a cluster of the previous release", sequences.release);
describeDrills("three VMs of the previous release", sequences.releaseHome);
describeDrills("a cluster of release 0.4.0", sequences.release04);
describeDrills("a cluster of release 0.3.0", sequences.release03);
describeDrills("a cluster of release 0.2.0", sequences.olderRelease);
describeDrills("a cluster whose machines change", sequences.changeRules);
describeDrills("a cluster that gets the login", sequences.loginRollout);
