import type { JsonObject } from "../../config/base/json";
import { resourcesSync } from "../../config/base/pulumi/cli";

export {
  pulumiArguments,
  pulumiEnvironment,
  runPulumi,
  runPulumiSync,
  withPrivateTmpdir,
} from "../../config/base/pulumi/process";

/** The resources in the state of a stack, with encrypted secrets. Empty if Pulumi cannot export it. */
export function exportedResources(stack: string): readonly JsonObject[] {
  return (resourcesSync({ stack }) ?? []) as unknown as readonly JsonObject[];
}
