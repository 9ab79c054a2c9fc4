export * from "../../config/secrets";
export { requiredSecrets, neededCoreSecrets } from "../../config/neededSecrets";
export {
  setSecretFix,
  secretCommand,
  secretCommands,
  backupSecretCommands,
  vaultSecretCommands,
} from "../../config/secretFixes";
