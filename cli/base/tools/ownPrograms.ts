import { accessSync, constants, existsSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { run } from "../../../base/processes";
import { pulumiEnvironment } from "../../../base/pulumi/process";
import { versionIn } from "../../../base/versions";
import type { Installation } from "./installation";
import type { OwnProgram } from "./recipes";

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/** The first program of this name on PATH, apart from those in the project's `.tools/bin`. */
export function findProgram(name: string, { directory, env }: Installation): string | undefined {
  const real = (folder: string): string => (existsSync(folder) ? realpathSync(folder) : folder);
  const bin = real(path.join(directory, "bin"));
  return (env["PATH"] ?? "")
    .split(path.delimiter)
    .filter((folder) => path.isAbsolute(folder) && real(folder) !== bin)
    .map((folder) => path.join(folder, name))
    .find(isExecutable);
}

/** The path of the user's own program, if its version is compatible. */
export async function compatibleProgram(
  { name, versionArguments, isCompatible, companion }: OwnProgram,
  installation: Installation,
): Promise<string | undefined> {
  const file = findProgram(name, installation);
  if (file === undefined) return undefined;
  if (companion && !isExecutable(path.join(path.dirname(realpathSync(file)), companion))) {
    return undefined;
  }
  const options = { env: pulumiEnvironment(installation.env), timeoutSeconds: 30 };
  const result = await run(file, versionArguments, options).catch(() => undefined);
  const version = result?.code === 0 ? versionIn(result.stdout) : undefined;
  return version !== undefined && isCompatible(version) ? file : undefined;
}
