export * from "../../config/base/secrets/coreSecrets";
export { requiredSecrets, neededCoreSecrets } from "../../config/model/cluster/neededSecrets";
export {
  setSecretFix,
  secretCommand,
  secretCommands,
  backupSecretCommands,
  vaultSecretCommands,
} from "../../config/problems/secretFixes";
