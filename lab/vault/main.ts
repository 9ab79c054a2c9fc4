import { runInside } from "../daemons/inside";
import { missingPrerequisites } from "../daemons/prerequisites";
import { runDrills, keepLogs } from "../daemons/run";
import { directory, vaultNeeds } from "./configuration";
import { failures } from "./failures";
import { logins } from "./logins";
import { external, secretFiles } from "./namespaces";
import { procedures } from "./procedures";
import { VaultStage } from "./stage";

/*
 * `node start.js lab/vault/main.ts [--only <part of a name>] [--report <file>] [--logs <directory>]`:
 * the Vault drill. Exit codes: 0 all checks passed, 1 a check failed, 3 a prerequisite is missing.
 */

runInside(
  __filename,
  () => missingPrerequisites(vaultNeeds),
  async () => {
    try {
      return await runDrills(await VaultStage.open(), [
        logins,
        secretFiles,
        external,
        ...failures,
        ...procedures,
      ]);
    } finally {
      keepLogs(directory);
    }
  },
);
