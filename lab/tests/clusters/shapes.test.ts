import { shapeDrills } from "../../shapes/drill";
import { describeDrills } from "../drills/describeDrills";

for (const { name } of shapeDrills) describeDrills(`the cluster of ${name}`, [name]);
