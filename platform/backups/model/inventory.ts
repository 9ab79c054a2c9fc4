import { hasComponent } from "../../../config/model/cluster/createdComponents";
import type { App } from "../../apps/model/app";
import { appsIn } from "../../apps/model/resolved";
import { inheritedBackupsOf } from "../../apps/model/sharedDirectories";
import { exportsOf, placeOf, wantsBackup } from "../../../config/model/storage/shares";
import { savedDirectoriesOf, savedExportsOf, unsavedLibrariesOf } from "./shareBackups";
import { containersOf } from "../../apps/model/containers";
import type { Settings } from "../../../config/sections/settings";
import { sharesNamespace } from "../../../config/sections/sharedStorage";
import { lostPlaceOf } from "./databaseServers";
import { type DataEntry, notSaved, optIn, savedIn } from "../../../config/model/backups/dataEntry";
import { backupFolder, hasRaftStorage } from "../../../config/model/backups/destination";
import { savedByServer } from "./savedByServer";

const stateData = (settings: Settings): DataEntry => ({
  name: "state and project",
  kind: "state",
  backup:
    settings.backup === undefined
      ? notSaved("only where backup.yaml says")
      : savedIn(backupFolder(settings, "state"), "backup", {
          by: "age",
          restore: "hybrid state restore",
        }),
});

const etcdData = ({ cluster }: Settings): DataEntry => ({
  name: "etcd",
  kind: "etcd",
  backup: savedIn(cluster.etcd.snapshots, "cluster.etcd.snapshots", {
    by: "age",
    restore: "docs/runbooks/etcd.md#restore-etcd",
  }),
});

function vaultData(settings: Settings): DataEntry {
  const { storage, snapshots } = settings.vault;
  const entry = { name: "Vault", kind: "vault" } as const;
  if (!hasRaftStorage(settings)) return { ...entry, backup: notSaved("outside the cluster") };
  return {
    ...entry,
    ...(storage.backend === "raft" && { sizeGiB: storage.sizeGiB }),
    backup: savedIn(snapshots, "vault.snapshots", {
      by: "snapshot",
      restore: "docs/runbooks/vault.md#restore-a-snapshot",
    }),
  };
}

const dnsData = ({ dns }: Settings): DataEntry => ({
  name: "DNS database",
  kind: "dns",
  sizeGiB: dns.databaseGiB,
  backup: savedIn(dns.backup, "dns.backup", {
    by: "age",
    restore: "docs/runbooks/dns-database.md#restore-a-backup",
  }),
});

const directoryData = (name: string, namespace: string, settings: Settings): DataEntry => ({
  name,
  kind: "directory",
  namespace,
  backup: savedByServer(settings, namespace),
});

function appData(app: App, settings: Settings): readonly DataEntry[] {
  const { appBackups } = settings;
  const { name, skipBackup = [] } = app;
  const volumes = Object.entries(app.volumes);
  const saved = volumes.filter(([path]) => !skipBackup.includes(path));
  const own = { kind: "volume", namespace: name } as const;
  const ofSaved: DataEntry = {
    ...own,
    name: `volumes of ${name}`,
    sizeGiB: saved.reduce((sum, [, sizeGiB]) => sum + sizeGiB, 0),
    backup: savedIn(appBackups, "appBackups", {
      by: "restic",
      restore: `hybrid app restore ${name}`,
    }),
  };
  return [
    ...(saved.length > 0 ? [ofSaved] : []),
    ...inheritedBackupsOf(app, settings).map(({ mountPath }) =>
      directoryData(`${mountPath} of ${name}`, name, settings),
    ),
    ...volumes
      .filter(([path]) => skipBackup.includes(path))
      .map(([path, sizeGiB]) => ({
        ...own,
        name: `${path} of ${name}`,
        sizeGiB,
        backup: notSaved("in skipBackup"),
      })),
    ...containersOf(app)
      .flatMap((container) => lostPlaceOf(app, container) ?? [])
      .map(({ directory = "data directory" }) => ({
        ...own,
        name: `${directory} of ${name}`,
        backup: notSaved("a database outside its volume"),
      })),
  ];
}

/** Whether there are any is known only in the cluster, so without the setting they are no gap. */
const otherClaims = (settings: Settings): DataEntry => ({
  name: "claims of Helm charts and custom/",
  kind: "volume",
  backup: savedByServer(settings, "<namespace>"),
});

const objectData = (settings: Settings): DataEntry => ({
  name: "objects of tenants, and the list of claims",
  kind: "objects",
  backup: savedIn(backupFolder(settings, "objects"), "backup", {
    by: "age",
    restore: "hybrid restore",
  }),
});

/** Stands for the shares that are read-only, or opt out. An annotation on a claim can also opt one in. */
export const otherDirectories = "shared directories";

function exportData(settings: Settings): readonly DataEntry[] {
  const saved = savedExportsOf(settings);
  const name = `${savedDirectoriesOf(settings).length > 0 ? "other " : ""}${otherDirectories}`;
  const wanted = exportsOf(settings).filter(wantsBackup);
  const hasOthers = exportsOf(settings).some(
    (exported) => !wanted.map(placeOf).includes(placeOf(exported)),
  );
  const libraries = wanted.flatMap((share) => unsavedLibrariesOf(share, settings)).map(placeOf);
  return [
    ...saved.map((exported) =>
      directoryData(
        `${exported.node ? "share" : "export"} ${placeOf(exported)}`,
        sharesNamespace,
        settings,
      ),
    ),
    ...[...new Set(libraries)].map(
      (place) => ({ name: `media library ${place}`, kind: "directory", backup: optIn }) as const,
    ),
    ...(hasOthers ? [{ name, kind: "directory", backup: optIn } as const] : []),
  ];
}

const modelData = ({ inference }: Settings): DataEntry => ({
  name: "language models",
  kind: "volume",
  sizeGiB: inference.volumeGiB,
  backup: optIn,
});

const coreData = (settings: Settings): readonly DataEntry[] => [
  stateData(settings),
  etcdData(settings),
  ...(hasComponent(settings, "Vault") ? [vaultData(settings)] : []),
  ...(settings.dns.zones.length > 0 ? [dnsData(settings)] : []),
  ...appsIn(settings).flatMap((app) => appData(app, settings)),
  ...(settings.backup !== undefined && hasComponent(settings, "Platform")
    ? [otherClaims(settings), objectData(settings)]
    : []),
  ...exportData(settings),
  ...(settings.inference.hostname === undefined ? [] : [modelData(settings)]),
];

/** Everything that holds data, with its backup or the reason for none. Features state theirs in `Plan.data`. */
export const inventoryOf = (settings: Settings): readonly DataEntry[] => [
  ...coreData(settings),
  ...(settings.features ?? []).flatMap(({ plan }) => plan.data ?? []),
];
