import { isWithin } from "../../readyMade/foreignFiles";
import { isExternal } from "../model/external";
import { type AppService, servicesOf } from "../model/services";
import { sharedDirectoriesOf } from "../model/sharedDirectories";
import type { Exports } from "../../../config/model/storage/shares";
import type { AppEntry } from "../model/validEntries";
import { isRestore } from "../../../config/run/restoreRun";
import { editFix } from "../../../config/problems/fix";
import { type Problem, formatValue } from "../../../config/problems/problem";
import {
  savedClaimName,
  savedNameIn,
  sharedClaimName,
} from "../../../config/model/storage/sharedVolume";
import { volumeName } from "../model/names";
import { portText, publishedPortsOf } from "../../../config/model/network/ports";
import type { App } from "../model/apps";
import { generatedVariables } from "../model/secrets";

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
  readonly services?: readonly AppService[];
  /** The claims that have backups. */
  readonly backedUp?: readonly string[];
  /** With its `lanUrl`. */
  readonly hostnames?: readonly string[];
  /** What the containers of its Deployment mount. Absent without one. */
  readonly mounts?: readonly DeployedMount[];
}

export interface DeployedMount {
  readonly path: string;
  /** Empty for a volume without one. */
  readonly claim: string;
  /** In the volume; `.` for all of it. */
  readonly directory: string;
  readonly isReadOnly: boolean;
}

export interface DeployedVolume {
  /** Name of the claim. */
  readonly name: string;
  readonly sizeGiB: number;
  readonly site: App["site"];
  /** The existing machine whose disk has it. */
  readonly machine?: string;
  /** Undefined for the default one. `isChosen`: by `datastores`, and not by a transformation. */
  readonly datastore?: { readonly name: string; readonly isChosen: boolean };
}

const listed = (volumes: readonly DeployedVolume[]): string =>
  volumes.map(({ name, sizeGiB }) => `${name} (${sizeGiB} GiB)`).join(", ");

/** The deployed volumes that a shared directory replaces without the owner's confirmation. */
const uncopiedOf = (existing: readonly DeployedVolume[], app: App): readonly string[] =>
  (app.replacedVolumes ?? []).filter(
    (mount) =>
      existing.some(({ name }) => name === volumeName(mount)) &&
      !app.copiedToShare?.includes(mount),
  );

/** A new or changed shared directory of a deployed application that hides its data, or that its program cleans. */
function newShareProblems(
  before: DeployedApp | undefined,
  { path, app }: AppEntry<App>,
  exports: Exports,
): readonly Problem[] {
  const mounts = before?.mounts;
  if (mounts === undefined) return [];
  return sharedDirectoriesOf(app, exports)
    .filter(({ mountPath }) => !app.copiedToShare?.includes(mountPath))
    .flatMap(({ mountPath: mount, storage, directory }) => {
      const atPath = mounts.filter((mounted) => mounted.path === mount);
      // A restore fills another disk with the files of the same share.
      const isOfShare = (claim: string): boolean =>
        storage !== undefined &&
        (isRestore()
          ? savedNameIn(claim) === savedClaimName(storage)
          : claim === sharedClaimName(storage));
      if (
        atPath.some(
          (mounted) =>
            isOfShare(mounted.claim) && mounted.directory === directory && !mounted.isReadOnly,
        )
      )
        return [];
      const refuse = (message: string, step: string): Problem => ({
        path: `${path}.shared`,
        message,
        ...editFix(`${step}, then add 'copiedToShare: [${mount}]' at hybrid:${path}`),
      });
      const cleaned = app.cleanedShares?.[mount]?.join(", ");
      if (cleaned !== undefined) {
        return refuse(
          `'${app.name}' would delete the files in ${cleaned}`,
          "move your own files out of that shared directory",
        );
      }
      return app.replacedVolumes?.includes(mount) &&
        atPath.length === 0 &&
        mounts.some((other) => isWithin(mount, other.path))
        ? refuse(
            `hides the files that '${app.name}' has in ${mount}`,
            "copy the files (docs/applications/data.md#move-a-volume-to-a-share)",
          )
        : [];
    });
}

/** Changes that an existing volume cannot take: another site, machine or datastore, or a smaller size. */
export const volumeProblems = (
  deployed: readonly DeployedApp[],
  entries: readonly AppEntry<App>[],
  exports: Exports = {},
): readonly Problem[] =>
  entries.flatMap(({ path, app }): readonly Problem[] => {
    const before = deployed.find(({ name }) => name === app.name);
    const ofShares = newShareProblems(before, { path, app }, exports);
    const existing = before?.volumes ?? [];
    const kept = Object.entries(app.volumes).flatMap(([mount, wantedGiB]) =>
      existing
        .filter(({ name }) => name === volumeName(mount))
        .map((volume) => ({ ...volume, mount, wantedGiB })),
    );
    const uncopied = uncopiedOf(existing, app);
    if (uncopied.length > 0) {
      // One key confirms both, so the owner must see both.
      return [
        ...ofShares,
        {
          path: `${path}.shared`,
          message: `replaces the deployed volume ${uncopied.join(", ")} of '${app.name}', whose files would not follow`,
          ...editFix(
            `copy the files (docs/applications/data.md#move-a-volume-to-a-share), then add 'copiedToShare: [${uncopied.join(", ")}]' at hybrid:${path}`,
          ),
        },
      ];
    }
    if (ofShares.length > 0) return ofShares;
    const site = kept.find((volume) => volume.site !== app.site)?.site;
    if (site !== undefined) {
      return [
        {
          path: `${path}.site`,
          message: `expected "${site}", got "${app.site}"; the data of '${app.name}' cannot follow, because volumes stay at their site: ${listed(kept)}`,
          ...editFix(
            `set 'site: ${site}', or follow docs/applications/apps.md#move-or-shrink-volumes`,
          ),
        },
      ];
    }
    const bound = kept.find(({ machine }) => machine !== app.volumesOn);
    if (bound !== undefined) {
      const backToDisk = bound.machine ? `set 'node: ${bound.machine}'` : "set 'node' to a VM";
      const edit = app.sharesOn ? `use no share of ${app.sharesOn} in its 'shared'` : backToDisk;
      return [
        {
          path: `${path}.node`,
          message: `expected ${bound.machine ?? "a VM"}, got ${app.volumesOn ?? "a VM"}; the volumes of '${app.name}' exist and stay on their disk: ${listed(kept)}`,
          ...editFix(`${edit}, or follow docs/applications/apps.md#move-or-shrink-volumes`),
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
          ...editFix(`${edit}, or follow docs/applications/apps.md#move-or-shrink-volumes`),
        },
      ];
    });
    if (moved.length > 0) return moved;
    return kept
      .filter(({ sizeGiB, wantedGiB }) => wantedGiB < sizeGiB)
      .map(({ mount, sizeGiB, wantedGiB }) => ({
        path: `${path}.volumes`,
        message: `expected at least ${sizeGiB} GiB for ${formatValue(mount)}, got ${wantedGiB}; the volume of '${app.name}' exists and cannot shrink`,
        ...editFix(
          `set it to ${sizeGiB}, or follow docs/applications/apps.md#move-or-shrink-volumes`,
        ),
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
        !isExternal(app) &&
        deployed.some(
          (deployedApp) => deployedApp.name === app.name && deployedApp.hasExternalPods,
        ),
    )
    .map(({ path, app: { name } }) => ({
      path: `${path}.workloads`,
      message: `expected "external", got none; the namespace of '${name}' can have pods and claims from Git or Helm`,
      ...editFix(
        "keep 'workloads: external', or follow docs/applications/apps.md#return-to-an-image",
      ),
    }));

const claimsOf = ({ volumes }: App): readonly string[] => Object.keys(volumes).map(volumeName);

/** How each warning about an application begins. The plan guard quotes these warnings. */
export const aboutApp = (name: string): string => `Application '${name}'`;

const billing = (volumes: readonly DeployedVolume[]): string =>
  volumes.some(({ site }) => site === "vps") ? ", and Hetzner bills them" : "";

const storesOf = (services: readonly AppService[] = []): readonly AppService[] =>
  services.filter((service) => service === "database" || service === "bucket");

/** The kinds of its data that another application has too. */
const sharedKinds = ({ volumes, services }: DeployedApp, other: App): readonly string[] => [
  ...(volumes.some(({ name }) => claimsOf(other).includes(name)) ? ["volumes"] : []),
  ...storesOf(services).filter((store) => servicesOf(other).includes(store)),
];

function whatStays(app: DeployedApp): readonly string[] {
  const { name, volumes, services, backedUp = [], hasExternalPods } = app;
  const kept = [
    ...(volumes.length > 0 ? [`volumes ${listed(volumes)}${billing(volumes)}`] : []),
    ...storesOf(services).map((store) => `its ${store}`),
    ...(backedUp.length > 0 ? ["the backups of its volumes, without new ones"] : []),
    ...(hasExternalPods ? ["the pods and volumes from Git or Helm, and their network policy"] : []),
  ];
  const when = hasExternalPods ? "remove the pods there, then run" : "run";
  return [
    `What stays: ${kept.join("; ") || "its namespace, with any data of earlier settings"}.`,
    `To delete that too, ${when}: hybrid app purge ${name}`,
  ];
}

function removal(app: DeployedApp, added: readonly App[]): string {
  const { name, generatedSecrets } = app;
  const lines = [`${aboutApp(name)} is removed.`, ...whatStays(app)];
  const [successor] = added
    .map((other) => ({ name: other.name, kinds: sharedKinds(app, other) }))
    .filter(({ kinds }) => kinds.length > 0)
    .toSorted((left, right) => right.kinds.length - left.kinds.length);
  if (successor !== undefined) {
    const empty = successor.kinds.map((kind) =>
      kind === "volumes" ? "empty volumes" : `an empty ${kind}`,
    );
    lines.push(
      `If '${successor.name}' is its new name: it starts with ${empty.join(" and ")}. Keep 'name: ${name}' to use the data.`,
    );
  }
  if (generatedSecrets.length > 0) {
    lines.push("With the same name, it gets the same generated secrets again.");
  }
  return lines.join("\n  ");
}

const lostService: Readonly<Record<AppService, string>> = {
  database:
    "loses its database, and starts without that data. The database stays: set 'database' again to use it.",
  bucket:
    "loses its bucket, and starts without those files. The bucket stays: set 'bucket: true' again to use it.",
  login:
    "loses its client of the login. People cannot log in to the accounts that the login has created in it.",
  proxy:
    "loses the login in front of it. Everybody who reaches it gets in, unless it asks for a login itself.",
};

/** The consequences of the edits of an entry that stays. Each completes a sentence about the application. */
function editConsequences(before: DeployedApp, app: App): readonly string[] {
  const { volumes, services = [], generatedSecrets, hostnames = [] } = before;
  const wanted = servicesOf(app);
  const unused = volumes.filter(({ name }) => !claimsOf(app).includes(name));
  const replaced = (app.replacedVolumes ?? []).map(volumeName);
  const isReplaced = unused.every(({ name }) => replaced.includes(name));
  const generated = generatedVariables(app);
  const secrets = generatedSecrets.filter((variable) => !generated.includes(variable));
  const names = hostnames.filter(
    (hostname) => hostname !== app.lanUrl && !app.hostnames.includes(hostname),
  );
  const hasData = volumes.length + storesOf(services).length > 0;
  const getsDatabase = wanted.includes("database") && !services.includes("database");
  const mounted = (before.mounts ?? []).filter(({ claim }) => claim !== "").map(({ path }) => path);
  const hidden = Object.keys({ ...app.volumes, ...app.shared })
    .filter((at) => !app.mounts && ![...mounted, ...(app.replacedVolumes ?? [])].includes(at))
    .filter((at) => mounted.some((outer) => isWithin(at, outer)));
  return [
    hidden.length > 0 &&
      `gets a mount at ${hidden.join(", ")}, which hides any files that it has there. To keep using them, remove that path, and enlarge the volume around it.`,
    unused.length > 0 &&
      uncopiedOf(before.volumes, app).length === 0 &&
      `no longer mounts all of its volumes. ${isReplaced ? "It reads the shared directory instead" : "A new path starts empty"}.\n  These volumes keep their data${billing(unused)}, until you delete them (docs/applications/apps.md#delete-data): ${listed(unused)}. They get no further backups.`,
    ...services
      .filter((service) => !wanted.includes(service))
      .map((service) => lostService[service]),
    getsDatabase &&
      volumes.length > 0 &&
      "gets a database. Nothing moves data from its volumes, such as SQLite, into it.",
    secrets.length > 0 &&
      `no longer gets these generated secrets: ${secrets.join(", ")}. If its data needs them, undo the change: they return with the same values.`,
    hasData &&
      names.length > 0 &&
      `is no longer served at ${names.join(", ")}. Its clients need another address, and passkeys for that name stop working.`,
  ].filter((text) => text !== false);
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
      `${aboutApp(app.name)} becomes public: ${opened.join(", ")}. Only the LAN has reached it so far. To keep that, set 'access: home'.`,
    ];
  });

/** The consequences of each removed or edited entry for the data and the logins of its application. */
export function dataWarnings(
  deployed: readonly DeployedApp[],
  apps: readonly App[],
): readonly string[] {
  const added = apps.filter((app) => !deployed.some(({ name }) => name === app.name));
  return deployed.flatMap((before) => {
    const app = apps.find(({ name }) => name === before.name);
    if (app === undefined) return [removal(before, added)];
    return editConsequences(before, app).map((text) => `${aboutApp(app.name)} ${text}`);
  });
}
