import { nearest } from "../../config/nearest";
import { appUpdate } from "../appUpdate/drill";
import { destroyAll, destroyDrills } from "../destroy/drill";
import { adminAddress } from "../firstCluster/adminAddress";
import { cancelledRuns } from "../firstCluster/cancelledRuns";
import { firstCluster } from "../firstCluster/drill";
import { lastingKeys } from "../firstCluster/lastingKeys";
import { life } from "../firstCluster/life";
import { removeApp } from "../firstCluster/removeApp";
import { silentNode } from "../firstCluster/silentNode";
import { mapDrill } from "../map/drill";
import { newcomer } from "../newcomer/drill";
import { machineLife } from "../ownMachine/life";
import { packageDrill } from "../package/drill";
import { pipelines } from "../pipelines/drill";
import { replaceSwitches } from "../replaceNode/drill";
import { restoreEntry } from "../restore/entry";
import { restoreHome } from "../restore/home";
import { restoreMove } from "../restore/move";
import { restoreNode } from "../restore/node";
import { completeDrills } from "../shapes/complete";
import { shapeDrills, shapes } from "../shapes/drill";
import { upgrade } from "../upgrade/drill";
import { upgradeExtensions } from "../upgrade/extensions";
import { upgradeFaults } from "../upgrade/faults";
import { upgradeOneNode } from "../upgrade/oneNode";
import { providers } from "../providers/drill";
import { providerMachines } from "../providers/machines";
import type { Drill } from "./drill";
import { featureDrills } from "./features";
import { again } from "./scenarios/again";
import { changeRules } from "./scenarios/changeRules";
import { charts } from "./scenarios/charts";
import { faults } from "./scenarios/faults";
import { grow, growHome, shrink } from "./scenarios/growth";
import { identity } from "./scenarios/identity";
import { interrupted, interruptedSoak } from "./scenarios/interrupted";
import { leave } from "./scenarios/leave";
import { loginRollout } from "./scenarios/loginRollout";
import { losses } from "./scenarios/losses";
import { releases } from "./scenarios/release";
import { renew } from "./scenarios/renew";
import { replacements } from "./scenarios/replacements";
import { rotateSecrets } from "./scenarios/rotations";
import { moreWorkers, scale } from "./scenarios/scale";
import { secrets } from "./scenarios/secrets";
import { updates } from "./scenarios/updates";
import { serviceDrills } from "./services";

/** Every drill, in the order of the list that `make drill` prints. */
export const drills: readonly Drill[] = [
  life,
  firstCluster,
  adminAddress,
  providers,
  providerMachines,
  again,
  updates,
  appUpdate,
  ...releases,
  packageDrill,
  pipelines,
  changeRules,
  loginRollout,
  removeApp,
  silentNode,
  cancelledRuns,
  lastingKeys,
  ...losses,
  shapes,
  ...shapeDrills,
  ...completeDrills,
  mapDrill,
  ...replacements,
  replaceSwitches,
  machineLife,
  interrupted,
  identity,
  faults,
  secrets,
  upgrade,
  upgradeExtensions,
  upgradeFaults,
  upgradeOneNode,
  renew,
  charts,
  rotateSecrets,
  leave,
  destroyAll,
  ...destroyDrills,
  restoreHome,
  restoreNode,
  restoreEntry,
  newcomer,
  restoreMove,
  grow,
  growHome,
  shrink,
  moreWorkers,
  scale,
  interruptedSoak,
  ...featureDrills,
  ...serviceDrills,
];

const namesOf = ({ name, aliases = [] }: Drill): readonly string[] => [name, ...aliases];

export const drillNames: readonly string[] = drills.flatMap(namesOf);

export class UnknownDrillError extends Error {}

/** @throws UnknownDrillError with the most similar name */
export function drillNamed(name: string): Drill {
  const found = drills.find((drill) => namesOf(drill).includes(name));
  if (found !== undefined) return found;
  const similar = nearest(name, drillNames);
  const hint = similar === undefined ? "" : ` Did you mean '${similar}'?`;
  throw new UnknownDrillError(
    `NAME: there is no drill '${name}'.${hint} Fix: 'make drill' lists the drills`,
  );
}
