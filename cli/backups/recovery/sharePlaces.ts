import { posix } from "node:path";
import { appsIn } from "../../../platform/apps/model/resolved";
import { directoryIn, exportsOf, placeOf } from "../../../config/model/storage/shares";
import { sharedDirectoriesOf } from "../../../platform/apps/model/sharedDirectories";
import { savedDirectoriesOf } from "../../../platform/backups/model/shareBackups";
import { savedDirectoryMark } from "../../../platform/backups/model/claimBackups";
import { objectAt } from "../../../base/json";
import type {
  CronJob,
  Deployment,
  PersistentVolume,
  PodTemplate,
} from "../../../base/kubernetes/kinds/builtIn";
import type { Settings } from "../../../config/sections/settings";
import { type AnyShare, sharedStorageClass } from "../../../config/sections/sharedStorage";
import { savedClaimName, savedNameIn } from "../../../config/model/storage/sharedVolume";
import { podOfCronJob } from "../../stack/cluster/cronJob";
import { annotationOf, findNamed, namespaceOf } from "../../stack/cluster/objects";
import { inputsOf, type Resource } from "../../stack/state/resources";

/* Follows shared directories from their deployed places to those of the stack file, by application and mount path. A place is a result of `placeOf`. */

interface Mount {
  readonly app: string;
  readonly mountPath: string;
  readonly place: string;
}

export interface Layout {
  readonly mounts: readonly Mount[];
  /** By `savedClaimName`. */
  readonly places: ReadonlyMap<string | undefined, string>;
}

/** The path of a place in another: `.` for the same one, and undefined for one outside it. */
export function pathIn(top: string, place: string): string | undefined {
  const path = posix.relative(`/${top}`, `/${place}`) || ".";
  return path.split("/")[0] === ".." ? undefined : path;
}

export const overlaps = (first: string, second: string): boolean =>
  (pathIn(first, second) ?? pathIn(second, first)) !== undefined;

/** The share that has a place. */
export const shareAt = (settings: Settings, place = ""): AnyShare | undefined =>
  exportsOf(settings).find((share) => pathIn(placeOf(share), place));

export function layoutOf(settings: Settings): Layout {
  const mounts = appsIn(settings).flatMap((app) =>
    sharedDirectoriesOf(app, settings).flatMap(({ mountPath, storage, directory }) => {
      const share = storage && directoryIn(storage, directory);
      return share ? { app: app.name, mountPath, share, place: placeOf(share) } : [];
    }),
  );
  const all = [...exportsOf(settings), ...mounts.map(({ share }) => share)];
  return { mounts, places: new Map(all.map((share) => [savedClaimName(share), placeOf(share)])) };
}

/** The stack file may have changed since the backups. @param settings count if the state has no shares, as after `hybrid destroy` */
export function deployedLayout(resources: readonly Resource[], settings: Settings): Layout {
  const objects = resources
    .filter(({ type }) => type.startsWith("kubernetes:"))
    .map((resource) => objectAt(inputsOf(resource)));
  const stated = layoutOf(settings);
  const places = new Map(stated.places);
  const volumes: readonly PersistentVolume[] = objects;
  for (const { spec } of volumes) {
    if (spec?.storageClassName !== sharedStorageClass) continue;
    const claim = spec.claimRef?.name ?? "";
    if (!savedNameIn(claim)) continue;
    const shareOnMachine = posix.parse(spec.hostPath?.path ?? "").name;
    const top = shareOnMachine || `${spec.nfs?.server ?? ""}:${spec.nfs?.path ?? ""}`;
    places.set(
      savedNameIn(claim),
      posix.join(top, annotationOf(findNamed(objects, claim), savedDirectoryMark)),
    );
  }
  const mountsOf = (app: string, pod: PodTemplate | undefined): readonly Mount[] =>
    (pod?.spec?.containers?.[0]?.volumeMounts ?? []).flatMap(
      ({ name = "", mountPath = "", subPath }) => {
        const top = places.get(savedNameIn(name));
        return top ? { app, mountPath, place: posix.join(top, subPath ?? "") } : [];
      },
    );
  const mounts = objects.flatMap((object) => {
    const [deployment, cronJob]: [Deployment, CronJob] = [object, object];
    const pods = [deployment.spec?.template, podOfCronJob(cronJob)];
    return pods.flatMap((pod) => mountsOf(namespaceOf(object), pod));
  });
  return { places, mounts: mounts.length > 0 ? mounts : stated.mounts };
}

/** A directory of a backup, and where it belongs. */
export interface Destination {
  readonly below: string;
  readonly place: string;
}

/** The whole stays at its place, or follows its mounts if they agree. Each mount that has left it gets its own directory. */
export function destinationsOf(
  from: string,
  former: Layout,
  target: Settings,
): readonly Destination[] {
  const next = layoutOf(target).mounts;
  const mounts = former.mounts.flatMap(({ app, mountPath, place }) => {
    const below = pathIn(from, place);
    const now = next.find((mount) => mount.app === app && mount.mountPath === mountPath);
    return below && now ? { below, place: now.place } : [];
  });
  const has = (whole: Destination, part: Destination): boolean => {
    const path = pathIn(whole.below, part.below);
    return path !== undefined && path === pathIn(whole.place, part.place);
  };
  const kept = [...exportsOf(target), ...savedDirectoriesOf(target)].map(placeOf).includes(from);
  const top = kept
    ? from
    : mounts
        .map(({ below, place }) => posix.join(place, posix.relative(`/${below}`, "/")))
        .find(
          (place) =>
            shareAt(target, place) && mounts.every((mount) => has({ below: ".", place }, mount)),
        );
  const all = [
    ...(top ? [{ below: ".", place: top }] : []),
    ...mounts.toSorted((a, b) => a.place.length - b.place.length),
  ];
  return all.filter(
    (destination, index) => all.findIndex((whole) => has(whole, destination)) === index,
  );
}
