export {
  type DecryptedConfig,
  decryptedConfigSync,
  PulumiCli,
  type PulumiResult,
  resourcesSync,
  type StackInfo,
} from "../../../config/base/pulumi/cli";
