import { imagesIn } from "../../../platform/apps/deployed/images";
import { withKeptVersions } from "../../../platform/apps/deployed/keptVersions";
import { appsIn } from "../../../platform/apps/model/resolved";
import { textAt } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../config/sections/settings";
import type { Recovery } from "../../backups/loss/record";
import { imageChange, versionLines } from "../../deploy/preview/versionChanges";
import { inputsOf, type Resource } from "../../stack/state/resources";

/** The applications of a state, also those of `custom/`. Undefined if it has no cluster, as after `hybrid destroy`. */
export const deployedAppsIn = (resources: readonly Resource[]): readonly string[] | undefined =>
  resources.some(({ type }) => type.startsWith("kubernetes:"))
    ? resources
        .filter(({ type }) => type === resourceType.app)
        .map((app) => textAt(inputsOf(app), "app"))
    : undefined;

const imagesOf = (resources: readonly Resource[]) =>
  imagesIn(resources.map((resource) => ({ urn: resource.urn, inputs: inputsOf(resource) })));

/** The image of each application's main container. */
export const mainImagesIn = (resources: readonly Resource[]): Readonly<Record<string, string>> =>
  Object.fromEntries([...imagesOf(resources)].map(([name, own]) => [name, own.get(name) ?? ""]));

/** How the applications of the stack file differ from the deployed ones. A preview would need the cluster. */
export function pendingEditsOf(
  settings: Settings,
  resources: readonly Resource[],
  { waiting }: Recovery,
): readonly string[] {
  const apps = appsIn(settings);
  const names = apps.map(({ name }) => name);
  const deployed = deployedAppsIn(resources) ?? names;
  const images = imagesOf(resources);
  const { kept } = withKeptVersions(settings.apps, () => [], mainImagesIn(resources));
  const changes = apps
    .filter((_, index) => !kept.some(({ path }) => path === `apps[${index}].version`))
    .flatMap((app) =>
      [app, ...app.containers].flatMap(({ name, image }) => {
        const old = images.get(app.name)?.get(name);
        if (old === undefined || !image || old === image) return [];
        const container = name === app.name ? {} : { container: name };
        return { app: app.name, ...container, ...imageChange(old, image) };
      }),
    );
  const withVolumes = waiting.filter(({ parts }) => parts.some(({ kind }) => kind === "volumes"));
  return [
    ...names.filter((name) => !deployed.includes(name)).map((name) => `${name} is added`),
    ...[...new Set([...deployed, ...withVolumes.map(({ name }) => name)])]
      .filter((name) => !names.includes(name))
      .map((name) => `${name} is removed, unless custom/ declares it`),
    ...versionLines(changes),
  ];
}
