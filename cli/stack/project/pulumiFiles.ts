import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { z } from "zod";
import { readYaml } from "../../base/files/yamlFile";
import { BackupError } from "../bucket/backupError";

const projectSchema = z.looseObject({ name: z.string() });

/** The file name with the extension that exists; `.yaml` if neither does. */
const withExtension = (directory: string, name: string): string =>
  existsSync(path.join(directory, `${name}.yml`)) ? `${name}.yml` : `${name}.yaml`;

export const projectFile = (directory: string): string => withExtension(directory, "Pulumi");

export const stackFileOf = (directory: string, stack: string): string =>
  withExtension(directory, `Pulumi.${stack}`);

/** @throws BackupError if the directory has no Pulumi project */
export function projectName(directory: string): string {
  const file = path.join(directory, projectFile(directory));
  if (!existsSync(file)) {
    throw new BackupError(`${file}: does not exist`, "run the command in the project directory");
  }
  const { value, problems } = readYaml(readFileSync(file));
  if (problems.length > 0) throw new BackupError(`${file}: ${problems.join("\n")}`);
  const result = projectSchema.safeParse(value);
  if (!result.success) throw new BackupError(`${file}: has no name`, "add 'name: hybrid'");
  return result.data.name;
}
