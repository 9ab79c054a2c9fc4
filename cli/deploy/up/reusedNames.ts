import { messageOf } from "../../../base/messageOf";
import { aboutApp } from "../../../platform/apps/deployed/changes";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { valueAt } from "../../../base/values";
import { leftoverBackups } from "../../backups/leftovers/backups";
import type { LeftoverSearch, PurgeContext } from "../../backups/leftovers/leftover";
import { leftoverVolumes } from "../../backups/leftovers/volumes";
import type { Plan } from "../guard/plan";
import type { UpContext } from "./context";

/** The applications that a plan adds. */
const addedApps = ({ resources }: Plan): readonly string[] =>
  resources
    .filter(({ urn }) => urn.includes(`${resourceType.app}$kubernetes:core/v1:Namespace::`))
    .filter(({ action }) => action === "create")
    .map(({ after }) => String(valueAt(after?.inputs, "metadata", "name")));

/**
 * What an application inherits from an earlier one of its name; empty if nothing remains.
 *
 * @param searches by default those that only read. A database and a bucket stay with the namespace
 */
export async function inheritance(
  context: PurgeContext,
  log: (text: string) => void,
  searches: readonly LeftoverSearch[] = [leftoverVolumes, leftoverBackups],
): Promise<readonly string[]> {
  const { name } = context;
  const found = await Promise.all(
    searches.map(({ kind, find }) =>
      find(context).catch((error: unknown) => {
        log(`${name}: ${kind}: cannot be checked for data of this name: ${messageOf(error)}`);
        return [];
      }),
    ),
  );
  if (found.flat().length === 0) return [];
  return [
    `${aboutApp(name)} takes over what remains under its name, with any database and bucket, and gets the same generated secrets:`,
    ...found.flat().map(({ what }) => `  ${what}`),
    `  If it is another application, choose another name, or first remove it from hybrid:apps, and run: hybrid app purge ${name}`,
  ];
}

/** The lines before the question of a plan that adds applications whose names have data or backups. */
export async function reusedNames(context: UpContext, plan: Plan): Promise<readonly string[]> {
  const { progress, state } = context;
  const names = addedApps(plan);
  const { kubeconfig } = names.length === 0 ? {} : await state.outputs();
  if (typeof kubeconfig !== "string") return [];
  const cluster = (await context.administrator()).cluster.impatient;
  const log = (text: string): void => {
    progress.say(`warning: ${text}`);
  };
  const ofName = (name: string) => inheritance({ ...context, name, cluster }, log);
  const lines = await progress.phase("looking for data of the new applications", () =>
    Promise.all(names.map(ofName)),
  );
  return lines.flat();
}
