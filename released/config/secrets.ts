import { vaultSecretKeys } from "../../config/base/secrets/coreSecrets";
import { commandsOf } from "../../config/problems/secretFixes";

export {
  type SecretSpec,
  coreSecrets,
  type SecretKey,
  secretKeys,
  type BackupSecretKey,
  backupSecretKeys,
  type VaultSecretKey,
  vaultSecretKeys,
  allSecretKeys,
  isEncrypted,
  holdsAppSecrets,
} from "../../config/base/secrets/coreSecrets";
export { requiredSecrets, neededCoreSecrets } from "../../config/model/cluster/neededSecrets";
export {
  setSecretFix,
  secretCommand,
  secretCommands,
  backupSecretCommands,
} from "../../config/problems/secretFixes";

export const vaultSecretCommands = commandsOf(vaultSecretKeys);
