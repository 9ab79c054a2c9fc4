import { defaultVersions } from "./images";
import { minorDistance, minorOf } from "../base/versions";

/* The releases of Talos and Kubernetes that the program supports. */

/** A minor version of Talos with the minor versions of Kubernetes that it supports. */
interface SupportedVersion {
  readonly talos: string;
  readonly kubernetes: readonly string[];
}

interface TalosRelease extends SupportedVersion {
  /** Its newest patch release. */
  readonly release: string;
  /** The release of talosctl that commands install for it, and the oldest that they accept. */
  readonly talosctl: string;
  /** The release of etcd that it runs. Absent for the one that `tools/go/etcd` pins. */
  readonly etcd?: string;
  /** Its oldest release whose etcd can be upgraded to that of the next minor version. */
  readonly upgradableFrom?: string;
  /** The day on which its security updates ended. Talos gives them to its two newest minor versions. */
  readonly endOfSupport?: string;
}

/** The newest release of Talos that the program supports. A new cluster gets it. */
export const newestTalos: string = defaultVersions.talos;

/** The newest release of the minor version before it. */
export const previousTalos = "v1.13.14";

/** Talos 1.12 and older lack configuration documents that the program needs. */
const talosReleases: readonly TalosRelease[] = [
  {
    talos: "1.13",
    kubernetes: ["1.31", "1.32", "1.33", "1.34", "1.35", "1.36"],
    release: previousTalos,
    talosctl: "v1.13.9",
    // etcd 3.7 needs 3.6.11 on all members, and Talos 1.13.0 has 3.6.9.
    upgradableFrom: "v1.13.1",
    endOfSupport: "2026-12-23",
  },
  {
    talos: "1.14",
    kubernetes: ["1.33", "1.34", "1.35", "1.36"],
    release: newestTalos,
    talosctl: "v1.14.6",
    etcd: "v3.7.1",
  },
];

/** The version skew that Kubernetes supports: the minor versions that a kubelet may be older than its API server. */
export const kubeletMinorsBehind = 3;

/** The days on which the security updates of minor versions of Kubernetes ended, from kubernetes.io/releases. */
const endsOfKubernetes: Readonly<Record<string, string>> = {
  "1.31": "2025-11-11",
  "1.32": "2026-02-28",
  "1.33": "2026-06-28",
  "1.34": "2026-10-27",
};

/** The day on which the security updates of a Kubernetes release ended; undefined if it still gets them. */
export const endOfKubernetesSupport = (version: string): string | undefined =>
  endsOfKubernetes[minorOf(version)];

/** Versions that the program supports. All get machine configs in the format `generatorContract`. */
export const supportedVersions: readonly SupportedVersion[] = talosReleases;

/** What the program knows of the minor version of a Talos release; undefined if it does not support it. */
export const talosReleaseOf = (version: string): TalosRelease | undefined =>
  talosReleases.find(({ talos }) => talos === minorOf(version));

/** The Talos of a new cluster whose settings name none: the newest one that runs its Kubernetes. */
export const defaultTalosFor = (kubernetesVersion: string): string =>
  talosReleases.findLast(({ kubernetes }) => kubernetes.includes(minorOf(kubernetesVersion)))
    ?.release ?? newestTalos;

/** The talosctl for the newest of some Talos releases; for none, that of the oldest supported one. */
export const talosctlFor = (...versions: readonly string[]): string =>
  talosReleases.findLast(
    ({ talos }, index) => index === 0 || versions.some((version) => minorOf(version) === talos),
  )?.talosctl ?? "";

/** Why a node cannot go from one release to another; undefined if it can. */
export function versionObstacle(from: string, to: string): string | undefined {
  const distance = minorDistance(from, to);
  if (distance < 0) return "a running cluster cannot go back to an older minor version";
  return distance > 1 ? "upgrade one minor version at a time" : undefined;
}
