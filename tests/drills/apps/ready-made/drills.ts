import type { PodDrill } from "../../grounds/realNode/pods/podDrill";
import { gitea } from "./gitea";
import { homeAssistant } from "./homeAssistant";
import { giteaInLan, homeAssistantInLan } from "./lanAddress";
import { liteLlm } from "./liteLlm";
import { mcpo } from "./mcpo";
import { nut } from "./nut";
import { openWebUi } from "./openWebUi";
import { registry } from "./registry";
import { synapse } from "./synapse";
import { syncthing } from "./syncthing";

export const drills: readonly PodDrill[] = [
  syncthing,
  registry,
  nut,
  mcpo,
  homeAssistant,
  homeAssistantInLan,
  gitea,
  giteaInLan,
  synapse,
  openWebUi,
  liteLlm,
];
