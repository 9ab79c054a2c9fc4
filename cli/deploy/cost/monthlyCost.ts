import { appsIn } from "../../../config/model/apps/resolved";
import { type Bill, totalEuros } from "../../../config/model/cost/bill";
import type { Billable } from "../../../config/model/cost/billable";
import { ownersBill } from "../../../config/model/cost/ownersBill";
import { volumeGb } from "../../../config/model/cost/quantity";
import { hetznerStorageClasses } from "../../../config/model/cost/storageClasses";
import type { PersistentVolume } from "../../../config/base/kubernetes/kinds/builtIn";
import type { Settings } from "../../../config/sections/settings";
import { valueAt } from "../../../config/base/values";
import { claimsOf } from "./claims";

const volume = (name: string, sizeGb = 0): Billable => ({
  kind: "volume",
  name: `of ${name}`,
  sizeGb,
});

function plannedVolumes(settings: Settings): readonly Billable[] {
  const ofApps = appsIn(settings)
    .filter(({ site }) => site === "vps")
    .flatMap(({ name, volumes }) =>
      Object.values(volumes).map((sizeGiB) => volume(name, volumeGb(`${sizeGiB}Gi`))),
    );
  const ofFeatures = (settings.features ?? []).flatMap(({ key, plan }) =>
    claimsOf(plan)
      .filter(({ storageClass }) => hetznerStorageClasses.includes(storageClass))
      .map(({ count, sizeGb = 0 }) => volume(key, count * sizeGb)),
  );
  return [...ofApps, ...ofFeatures];
}

const liveVolumes = (volumes: readonly PersistentVolume[]): readonly Billable[] =>
  volumes
    .filter(({ spec }) => hetznerStorageClasses.includes(spec?.storageClassName ?? ""))
    .map(({ metadata, spec }) => {
      const owner = spec?.claimRef?.namespace ?? metadata?.name ?? "";
      return volume(owner, volumeGb(spec?.capacity?.["storage"] ?? ""));
    });

/** The monthly cost of servers, addresses and volumes. @param volumes the PersistentVolumes of the cluster */
export function billOf(
  settings: Settings,
  volumes?: readonly PersistentVolume[],
  nodes = settings.nodes,
): Bill {
  const servers = nodes.flatMap((node): Billable[] => {
    if (node.site !== "vps") return [];
    const { name, serverType, orderedOn, backups, location = settings.sites.vps.location } = node;
    return [
      { kind: "server", name, serverType, location, orderedOn, hasBackups: backups },
      { kind: "primaryIpv4", name: `of ${name}` },
    ];
  });
  const rule = settings.policy?.rules["monthly-cost-is-within-budget"];
  const amount = (key: string): number => Number(valueAt(rule, key) ?? 0) || 0;
  const prices = valueAt(rule, "serverEuros") as Readonly<Record<string, number>> | undefined;
  return ownersBill([...servers, ...(volumes ? liveVolumes(volumes) : plannedVolumes(settings))], {
    homeEuros: amount("homeEuros"),
    trafficTb: amount("trafficTb"),
    serverEuros: settings.policy?.serverEuros ?? prices ?? {},
  });
}

/** The monthly total if all servers were ordered today; undefined if no server holds another price. */
export function eurosIfNew(
  settings: Settings,
  volumes?: readonly PersistentVolume[],
): number | undefined {
  const nodes = settings.nodes.map((node) =>
    node.site === "vps" ? { ...node, orderedOn: undefined } : node,
  );
  const [held, today] = [billOf(settings, volumes), billOf(settings, volumes, nodes)];
  const total = totalEuros(today.lines);
  return today.unpriced.length > 0 || total === totalEuros(held.lines) ? undefined : total;
}
