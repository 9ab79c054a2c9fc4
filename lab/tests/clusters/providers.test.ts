import { describeDrills } from "../drills/describeDrills";
import { sequences } from "../drills/sequences";

describeDrills("the real providers of Hetzner and Proxmox", sequences.providers);
