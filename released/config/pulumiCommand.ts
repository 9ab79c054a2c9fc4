import type { JsonObject } from "../../config/json";
import { resourcesSync } from "../../config/pulumi/cli";

export {
  pulumiArguments,
  pulumiEnvironment,
  runPulumi,
  runPulumiSync,
  withPrivateTmpdir,
} from "../../config/pulumi/process";

/** The resources in the state of a stack, with encrypted secrets. Empty if Pulumi cannot export it. */
export function exportedResources(stack: string): readonly JsonObject[] {
  return (resourcesSync({ stack }) ?? []) as unknown as readonly JsonObject[];
}
