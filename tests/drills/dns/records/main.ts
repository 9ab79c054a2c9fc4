import { runDnsDrills } from "../nameServers/run";
import { drills, needs } from "./drills";

runDnsDrills(__filename, drills, needs);
