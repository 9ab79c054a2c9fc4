import { featureFile } from "../../config/features/featureFile";
import type { Settings } from "../../config/schema";
import type { HolderSearch } from "./holder";

const ofCore: readonly HolderSearch[] = [];

/** The searches of the core, and of the features that are on. */
export const searchesOf = ({ features = [] }: Settings): readonly HolderSearch[] => [
  ...ofCore,
  ...features.flatMap(
    ({ key }) => (featureFile(key, "backup") as readonly HolderSearch[] | undefined) ?? [],
  ),
];
