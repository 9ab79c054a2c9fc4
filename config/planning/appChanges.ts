import { isExternal } from "../apps/external";
import type { AppEntry } from "../checks/appEntries";
import { editFix } from "../fix";
import { type Problem, formatValue } from "../problem";
import { volumeName } from "./appNames";
import { publishedPortsOf, portText } from "./appPorts";
import type { App } from "./apps";

/** An application as the last `pulumi up` left it. */
export interface DeployedApp {
  readonly name: string;
  readonly volumes: readonly DeployedVolume[];
  /** Variables with a generated value. */
  readonly generatedSecrets: readonly string[];
  /** Set if it has `access: home`. */
  readonly isHomeOnly?: true;
  /** Set if it has `workloads: external`. */
  readonly hasExternalPods?: true;
}

export interface DeployedVolume {
  /** Name of the claim. */
  readonly name: string;
  readonly sizeGiB: number;
  readonly site: App["site"];
  /** Undefined for the default one. `isChosen`: by `datastores`, and not by a transformation. */
  readonly datastore?: { readonly name: string; readonly isChosen: boolean };
}

const listed = (volumes: readonly DeployedVolume[]): string =>
  volumes.map(({ name, sizeGiB }) => `${name} (${sizeGiB} GiB)`).join(", ");

/** Changes that an existing volume cannot take: another site or datastore, or a smaller size. */
export const volumeProblems = (
  deployed: readonly DeployedApp[],
  entries: readonly AppEntry<App>[],
): readonly Problem[] =>
  entries.flatMap(({ path, app }): readonly Problem[] => {
    const existing = deployed.find(({ name }) => name === app.name)?.volumes ?? [];
    const kept = Object.entries(app.volumes).flatMap(([mount, wantedGiB]) =>
      existing
        .filter(({ name }) => name === volumeName(mount))
        .map((volume) => ({ ...volume, mount, wantedGiB })),
    );
    const site = kept.find((volume) => volume.site !== app.site)?.site;
    if (site !== undefined) {
      return [
        {
          path: `${path}.site`,
          message: `expected "${site}", got "${app.site}"; the data of '${app.name}' cannot follow, because volumes stay at their site: ${listed(kept)}`,
          ...editFix(`set 'site: ${site}', or follow docs/apps.md#move-or-shrink-volumes`),
        },
      ];
    }
    const moved = kept.flatMap(({ mount, datastore }): readonly Problem[] => {
      const wanted = app.datastores?.[mount];
      if (wanted === datastore?.name || (wanted === undefined && !datastore?.isChosen)) return [];
      const [expected, got] = [datastore?.name, wanted].map((name) =>
        name === undefined ? "the default datastore" : formatValue(name),
      );
      const edit =
        datastore === undefined
          ? `remove ${mount} from 'datastores'`
          : `set 'datastores: {${mount}: ${datastore.name}}'`;
      return [
        {
          path: `${path}.datastores`,
          message: `expected ${expected} for ${formatValue(mount)}, got ${got}; the volume of '${app.name}' exists and stays in its datastore`,
          ...editFix(`${edit}, or follow docs/apps.md#move-or-shrink-volumes`),
        },
      ];
    });
    if (moved.length > 0) return moved;
    return kept
      .filter(({ sizeGiB, wantedGiB }) => wantedGiB < sizeGiB)
      .map(({ mount, sizeGiB, wantedGiB }) => ({
        path: `${path}.volumes`,
        message: `expected at least ${sizeGiB} GiB for ${formatValue(mount)}, got ${wantedGiB}; the volume of '${app.name}' exists and cannot shrink`,
        ...editFix(`set it to ${sizeGiB}, or follow docs/apps.md#move-or-shrink-volumes`),
      }));
  });

/** The program would take over objects of a chart, and later delete its claims with the namespace. */
export const takeoverProblems = (
  deployed: readonly DeployedApp[],
  entries: readonly AppEntry<App>[],
): readonly Problem[] =>
  entries
    .filter(
      ({ app }) =>
        !isExternal(app) && deployed.some((one) => one.name === app.name && one.hasExternalPods),
    )
    .map(({ path, app: { name } }) => ({
      path: `${path}.workloads`,
      message: `expected "external", got none; the namespace of '${name}' can have pods and claims from Git or Helm`,
      ...editFix(
        "keep 'workloads: external', or follow docs/apps.md#return-to-pods-of-the-program",
      ),
    }));

const claimsOf = ({ volumes }: App): readonly string[] => Object.keys(volumes).map(volumeName);

function retention(volumes: readonly DeployedVolume[]): string {
  const cost = volumes.some(({ site }) => site === "vps") ? ", and Hetzner bills them" : "";
  return `These volumes keep their data${cost}, until you delete them (docs/apps.md#delete-data): ${listed(volumes)}. They get no further backups.`;
}

function removal(
  { name, volumes, generatedSecrets, hasExternalPods }: DeployedApp,
  added: readonly App[],
): string {
  const rest = hasExternalPods
    ? `Its namespace stays with the pods and volumes from Git or Helm, and without its network policy. Remove them there, then run: kubectl delete namespace ${name}`
    : "It has no volumes.";
  const lines = [
    `Application '${name}' is removed.`,
    volumes.length > 0 ? retention(volumes) : rest,
  ];
  const successor = added.find((app) =>
    volumes.some((volume) => claimsOf(app).includes(volume.name)),
  );
  if (successor !== undefined) {
    lines.push(
      `If '${successor.name}' is its new name: it starts with empty volumes. Keep 'name: ${name}' to use the data.`,
    );
  }
  if (generatedSecrets.length > 0) {
    lines.push(
      `Its generated secrets are deleted: ${generatedSecrets.join(", ")}. If the data needs them, save them first: kubectl -n ${name} get secret program -o yaml`,
    );
  }
  return lines.join("\n  ");
}

/** The applications that only the LAN reaches, and that become public. They may have no login. */
export const accessWarnings = (
  deployed: readonly DeployedApp[],
  apps: readonly App[],
): readonly string[] =>
  apps.flatMap((app) => {
    const opened = [...app.hostnames, ...publishedPortsOf(app).map(portText)];
    const wasHomeOnly = deployed.some(({ name, isHomeOnly }) => name === app.name && isHomeOnly);
    if (!wasHomeOnly || app.access === "home" || opened.length === 0) return [];
    return [
      `Application '${app.name}' becomes public: ${opened.join(", ")}. Only the LAN has reached it so far. To keep that, set 'access: home'.`,
    ];
  });

/** What happens to the data of the applications and volumes that the program no longer has. */
export function dataWarnings(
  deployed: readonly DeployedApp[],
  apps: readonly App[],
): readonly string[] {
  const added = apps.filter((app) => !deployed.some(({ name }) => name === app.name));
  return deployed.flatMap((before) => {
    const app = apps.find(({ name }) => name === before.name);
    if (app === undefined) return [removal(before, added)];
    const unused = before.volumes.filter(({ name }) => !claimsOf(app).includes(name));
    if (unused.length === 0) return [];
    return [
      `Application '${app.name}' no longer mounts all of its volumes. A new path starts empty.\n  ${retention(unused)}`,
    ];
  });
}
