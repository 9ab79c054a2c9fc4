import { featureFile } from "../../config/features/featureFile";
import { features } from "../../features";
import type { Drill } from "./drill";

/** The drill of each feature that has a `drill.ts`. */
export const featureDrills: readonly Drill[] = Object.keys(features)
  .map((key) => featureFile(key, "drill") as Drill | undefined)
  .filter((drill) => drill !== undefined);
