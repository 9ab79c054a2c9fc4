import { defaultVersions } from "../../../catalog/images";
import { settingFix } from "../../problems/fix";
import { formatValue } from "../../problems/problem";
import { isOlder, minorOf } from "../../../base/versions";
import {
  defaultTalosFor,
  newestTalos,
  previousTalos,
  supportedVersions,
  talosReleaseOf,
} from "../../../catalog/talosVersions";
import type { Check } from "../common/check";

/** Rejects Talos and Kubernetes releases that the program does not support together. */
export const versions: Check = ({ cluster }) => {
  const { talosVersion, kubernetesVersion } = cluster ?? {};
  if (talosVersion === undefined) return [];
  const minor = minorOf(talosVersion);
  const supported = supportedVersions.find(({ talos }) => talos === minor);

  if (supported === undefined) {
    const path = "cluster.talosVersion";
    const minors = supportedVersions.map(({ talos }) => talos);
    const isNewer = isOlder(newestTalos, minor);
    const reason = isNewer
      ? "the program's machine configs are not validated for newer releases"
      : "older releases lack configuration documents that the program needs";
    const message = `expected a release of Talos ${minors.join(", ")}, got ${formatValue(talosVersion)}; ${reason}`;
    return [{ path, message, ...settingFix(path, defaultTalosFor(kubernetesVersion ?? "")) }];
  }
  if (kubernetesVersion && !supported.kubernetes.includes(minorOf(kubernetesVersion))) {
    const path = "cluster.kubernetesVersion";
    const message = `expected a release of Kubernetes ${supported.kubernetes.join(", ")}, got ${formatValue(kubernetesVersion)}; Talos ${supported.talos} supports no other`;
    // A deployed cluster cannot skip a minor version of Kubernetes, so it raises Talos last.
    const [oldest = ""] = supported.kubernetes;
    const needsOlderTalos =
      isOlder(kubernetesVersion, oldest) &&
      talosReleaseOf(previousTalos)?.kubernetes.includes(minorOf(kubernetesVersion));
    if (needsOlderTalos) {
      const first = `${message}, so upgrade Kubernetes first`;
      return [{ path, message: first, ...settingFix("cluster.talosVersion", previousTalos) }];
    }
    return [{ path, message, ...settingFix(path, defaultVersions.kubernetes) }];
  }
  return [];
};
