import type { Settings } from "../../config/schema";
import { readStackFile } from "../../config/stackFile";
import { projectName } from "./project/pulumiFiles";
import { once } from "../base/once";
import type { CheckContext } from "./checkContext";
import { pulumiOfChecks, runProgram } from "./runProgram";
import { hetznerEndpoint } from "./vendors/hetzner";

const namespace = "hybrid:";

/** The context for a stack of a directory. Secrets and outputs are loaded when a check needs them. */
export function createContext(directory: string, stack: string, settings: Settings): CheckContext {
  const pulumi = pulumiOfChecks(stack);
  return {
    stack,
    pulumi,
    run: runProgram,
    directory,
    project: projectName(directory),
    now: new Date(),
    settings,
    secrets: once(async () => {
      const config = await pulumi.decryptedConfig(readStackFile(directory, stack));
      const secrets = Object.entries(config).filter(([, { secret }]) => secret);
      return Object.fromEntries(
        secrets.map(([key, { value }]) => [key.replace(namespace, ""), value ?? ""]),
      );
    }),
    outputs: once(() => pulumi.outputs()),
    endpoints: { hetzner: hetznerEndpoint() },
  };
}
