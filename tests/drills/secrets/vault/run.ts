import type { Flavor } from "../../../../components/vault/flavors";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import {
  chooseFlavor,
  directory,
  dropOwnVariables,
  vaultNeeds,
} from "../../grounds/daemons/vault/configuration";
import { failures, sealed } from "./failures";
import { logins, loginJob } from "./logins";
import { external, secretFiles } from "./namespaces";
import { manualUnseal, procedures } from "./procedures";
import { olderKey, rejectedServer, restoring, updating } from "./restore";
import { VaultStage } from "../../grounds/daemons/vault/stage";

/** Runs all scenarios with the servers of a flavor. @param file that of the drill's program */
export function runVaultDrill(file: string, flavor: Flavor): void {
  chooseFlavor(flavor);
  dropOwnVariables();
  const drills = [
    logins,
    loginJob,
    secretFiles,
    external,
    ...failures,
    ...procedures,
    restoring,
    ...(flavor.name === "openbao" ? [updating, rejectedServer, olderKey] : []),
    // These change the seal.
    sealed,
    manualUnseal,
  ];
  runInside(
    file,
    () => missingPrerequisites(vaultNeeds(flavor)),
    async () => {
      try {
        return await runDrills(await VaultStage.open(), drills);
      } finally {
        keepLogs(directory);
      }
    },
  );
}
