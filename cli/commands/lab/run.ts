import { FixableError } from "../../../base/fixableError";
import { formatCount } from "../../../config/file/yamlLimits";
import {
  configBytes,
  configSizeFix,
  maximumConfigBytes,
} from "../../../platform/stackFile/configSize";
import { refuseSeveral } from "../../base/command/exitCodes";
import { startLabProgram } from "../../base/lab/labProgram";
import { requireLinux } from "../../base/lab/linux";
import type { Invocation } from "../../stack/command";
import { readStack, refuseOtherStacks } from "../../stack/readStack";
import { labStack, selectStack } from "../../stack/selectStack";

interface Options {
  readonly stack: string | undefined;
  readonly file: string | undefined;
  readonly verbose: boolean;
}

/** The stack file that the lab copies. None for `Pulumi.lab.yaml`, which it deploys as it is written. */
export function labFile(directory: string, options: Omit<Options, "verbose">): string | undefined {
  refuseSeveral({ file: options.file, stack: options.stack });
  if (options.file !== undefined) return options.file;
  const stack = selectStack(directory, options.stack);
  const bytes = configBytes(readStack(directory, stack).config);
  // Only a program can be larger. The lab hands its settings back in the configuration.
  if (bytes > maximumConfigBytes) {
    throw new FixableError(
      `settings: expected at most ${formatCount(maximumConfigBytes)} bytes in the lab, got ${formatCount(bytes)}`,
      configSizeFix,
    );
  }
  refuseOtherStacks(directory, stack);
  return stack === labStack ? undefined : `Pulumi.${stack}.yaml`;
}

export function run(invocation: Invocation<Options>): Promise<number> {
  const { directory, options } = invocation;
  requireLinux();
  const file = labFile(directory, options);
  const words = [options.verbose ? "--verbose" : undefined, file].filter(
    (word) => word !== undefined,
  );
  return startLabProgram(invocation, "lab/makeLab.ts", ...words);
}
