import { ownValue } from "../../base/values";
import { appsIn } from "../apps/model/resolved";
import { visitStorage } from "../../config/model/cost/storageClaims";
import type { Settings } from "../../config/sections/settings";
import { volumeName } from "../apps/model/names";
import { datastoresByClass } from "../../config/model/storage/volumeClasses";
import { homeClassOfVolume } from "../apps/model/volumeClasses";

export interface PlannedClaim {
  /** The application or the section. */
  readonly owner: string;
  readonly storageClass: string;
  readonly sizeGiB: number;
  /** That of an application, with its namespace. */
  readonly name?: string;
  /** The number of claims that share the size. Default: 1. */
  readonly count?: number;
}

/** Undefined for a class of another driver than that of Proxmox. */
export function datastoreOfClass(
  { sites }: Pick<Settings, "sites">,
  storageClass: string,
): string | undefined {
  return ownValue(datastoresByClass(sites.home.proxmox), storageClass);
}

const unknowns = {
  known: <T>(read: () => T) => ({ value: read() }),
  collectUnknowns: (checks: Iterable<() => void>) => {
    for (const check of checks) check();
  },
  unchecked: (statements: readonly string[]) => new Error(statements.join("; ")),
};

/** The claims of applications at home, and those of features at both sites. Those of tenants, Git and `custom/` are known only in the cluster. */
export function homeClaimsOf(settings: Settings): readonly PlannedClaim[] {
  const { inference, features } = settings;
  const claims: PlannedClaim[] = appsIn(settings)
    .filter(({ site }) => site === "home")
    .flatMap((app) =>
      Object.entries(app.volumes).map(([path, sizeGiB]) => ({
        owner: app.name,
        name: `${app.name}/${volumeName(path)}`,
        storageClass: homeClassOfVolume(app, path),
        sizeGiB,
      })),
    );
  if (inference.hostname !== undefined)
    claims.push({ owner: "inference", storageClass: "proxmox", sizeGiB: inference.volumeGiB });
  return [...claims, ...featureClaimsOf(features)];
}

/** The claims in the plans of features, at both sites. */
export function featureClaimsOf(features: Settings["features"] = []): readonly PlannedClaim[] {
  const claims: PlannedClaim[] = [];
  for (const { key: owner, plan } of features) {
    const onClaim = (storageClass: string, count: number, size = 0): void =>
      void claims.push({ owner, storageClass, sizeGiB: count * size, count });
    for (const planned of [...(plan.objects ?? []), ...(plan.releases ?? [])])
      visitStorage("kind" in planned ? planned.kind : "", planned, {
        onClaim,
        onHetznerClass: () => undefined,
        unknowns,
      });
  }
  return claims;
}
