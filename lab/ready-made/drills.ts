import type { PodDrill } from "../pods/podDrill";
import { gitea } from "./gitea";
import { synapse } from "./synapse";
import { syncthing } from "./syncthing";

export const drills: readonly PodDrill[] = [syncthing, gitea, synapse];
