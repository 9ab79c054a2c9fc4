import { z } from "zod";
import type { Settings } from "../../config/schema";
import { projectName } from "../backup/projectFiles";
import type { CheckContext } from "./checkContext";
import { pulumiJson } from "./pulumi";
import { runProgram } from "./runProgram";
import { withStackFileCopy } from "./stackFileCopy";
import { hetznerEndpoint } from "./vendors/hetzner";

const configSchema = z.record(
  z.string(),
  z.object({ value: z.string().optional(), secret: z.boolean().default(false) }),
);
const namespace = "hybrid:";

/** Calls a function at most once and shares its result. */
function once<T>(load: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => (result ??= load());
}

/** The context for a stack of a directory. Secrets and outputs are loaded when a check needs them. */
export function createContext(directory: string, stack: string, settings: Settings): CheckContext {
  const engine = { stack, run: runProgram };
  const options = ["--stack", stack, "--json", "--show-secrets"];
  return {
    ...engine,
    directory,
    project: projectName(directory),
    now: new Date(),
    settings,
    secrets: once(async () => {
      const config = configSchema.parse(
        await withStackFileCopy(directory, stack, (file) =>
          pulumiJson(engine, "config", ...options, "--config-file", file),
        ),
      );
      const secrets = Object.entries(config).filter(([, { secret }]) => secret);
      return Object.fromEntries(
        secrets.map(([key, { value }]) => [key.replace(namespace, ""), value ?? ""]),
      );
    }),
    outputs: once(async () => {
      const outputs = await pulumiJson(engine, "stack", "output", ...options);
      return z.record(z.string(), z.unknown()).parse(outputs);
    }),
    endpoints: { hetzner: hetznerEndpoint() },
  };
}
