import type { ResolvedApp } from "../model/app";
import { aboutApp, type DeployedApp } from "../deployed/changes";
import type { App } from "../model/apps";
import { visibleVariables } from "../model/variables";
import { entryOf } from "../model/readyMadeSettings";
import { formatValue } from "../../../config/problems/problem";
import type { ContainerText } from "./expansion";
import { volumeName } from "../model/names";
import { backedUpPaths } from "./volumeBackup";

type Lookup = (variable: string) => string | undefined;

/** The value as the container gets it. The checks refuse a cycle of references, but a state is not checked. */
const expanded = (variable: string, lookup: Lookup, depth = 5): string | undefined =>
  lookup(variable)?.replaceAll(
    /\$\((\w+)\)/g,
    (reference, name: string) =>
      (depth > 0 ? expanded(name, lookup, depth - 1) : undefined) ?? reference,
  );

/**
 * Warns of another value of a variable that a ready-made application has stored in its data.
 *
 * @param deployed the texts of its deployed pods
 */
export function identityWarnings(
  { entry, app }: Pick<ResolvedApp, "entry" | "app">,
  deployed: readonly ContainerText[],
): readonly string[] {
  const inState: Lookup = (name) =>
    deployed.find(({ container, path }) => container === app.name && path === `env.${name}`)?.text;
  const inStackFile: Lookup = (name) =>
    visibleVariables(app).flatMap((variable) =>
      variable.name === name && "value" in variable ? variable.value : [],
    )[0];
  return Object.entries(entryOf(entry)?.identity ?? {}).flatMap(([variable, consequence]) => {
    const [before, after] = [inState, inStackFile].map((lookup) => expanded(variable, lookup));
    if (!before || after === undefined || before === after) return [];
    return [
      `${aboutApp(app.name)} changes ${variable} from ${formatValue(before)} to ${formatValue(after)}. ${consequence} Fix: undo the change`,
    ];
  });
}

/** Warns of volumes that stay in use, and that `skipBackup` takes out of the backups. */
export function skippedBackupWarnings(
  deployed: readonly DeployedApp[],
  app: App,
): readonly string[] {
  const before = deployed.find(({ name }) => name === app.name)?.backedUp ?? [];
  const skipped = Object.keys(app.volumes).filter(
    (path) => before.includes(volumeName(path)) && !backedUpPaths(app).includes(path),
  );
  if (skipped.length === 0) return [];
  return [
    `${aboutApp(app.name)} gets no further backups of ${skipped.join(", ")}. To keep them, change 'skipBackup'.`,
  ];
}
