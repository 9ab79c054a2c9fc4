import { isRecord } from "../../../base/values";
import { defaultTalosFor, newestTalos } from "../../../catalog/talosVersions";

type Sections = Readonly<Record<string, unknown>>;

/** Names an older Talos in sections that name none, if the default of the schema does not run their Kubernetes. */
export function withDefaultTalos(sections: Sections): Sections {
  const { cluster } = sections;
  if (!isRecord(cluster)) return sections;
  const { talosVersion: named, kubernetesVersion } = cluster;
  if (named !== undefined || typeof kubernetesVersion !== "string") return sections;
  const talosVersion = defaultTalosFor(kubernetesVersion);
  if (talosVersion === newestTalos) return sections;
  return { ...sections, cluster: { ...cluster, talosVersion } };
}
