import { drills, needs } from "./drills";
import { runDnsDrills } from "./run";

runDnsDrills(__filename, drills, needs);
