export {
  pulumiArguments,
  pulumiEnvironment,
  type PulumiOptions,
  runPulumi,
  runPulumiSync,
  withPrivateTmpdir,
} from "../../../config/base/pulumi/process";
