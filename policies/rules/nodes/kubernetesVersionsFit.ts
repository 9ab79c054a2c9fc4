import { tagOf } from "../../read/images";
import { programMachines } from "../../read/programMachines";
import { type Program, programRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, textOrEmpty, toText, valueAt } from "../../../base/values";
import { parseVersion } from "../../../base/versions";
import {
  kubeletMinorsBehind,
  supportedVersions,
  talosReleaseOf,
} from "../../../catalog/talosVersions";

const controlPlaneImages = ["apiServer", "controllerManager", "scheduler"] as const;

/** NaN for anything but a release of Kubernetes 1.x. */
function minorOf(text: string): number {
  const { major, minor, version } = parseVersion(text);
  return major === 1 && [version, `v${version}`].includes(text) ? minor : Number.NaN;
}

function clusterSetting({ inputs }: Program, key: string): unknown {
  const cluster = inputs.find(({ type }) => type === resourceType.hybridCluster);
  return cluster && valueAt(cluster.props["cluster"], key);
}

const minorsIn = (versions: readonly string[]): readonly number[] =>
  versions.map((version) => parseVersion(version).minor);

const minorsOfAnyTalos = minorsIn(supportedVersions.flatMap(({ kubernetes }) => kubernetes));

/** The minor versions of Kubernetes that the cluster's Talos supports; none for a Talos that the catalogue lacks. */
function minorsOfTalos(program: Program): readonly number[] {
  const talos = clusterSetting(program, "talosVersion");
  return minorsIn(talosReleaseOf(textOrEmpty(talos))?.kubernetes ?? []);
}

/** Kubernetes supports no kubelet that is newer than the API server, or much older. */
export const kubernetesVersionsFit = programRule(
  {
    name: "kubernetes-versions-fit",
    description:
      "Talos supports the Kubernetes version, and the components of Kubernetes stay within the supported version skew.",
    severity: "high",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      "set `kubernetesVersion` in `hybrid:cluster`, and remove images of Kubernetes from the patches.",
    thresholds: {
      oldestMinor: {
        type: "integer",
        minimum: 1,
        default: Math.min(...minorsOfAnyTalos),
        description: "Oldest minor version of Kubernetes 1.x, if the cluster's Talos supports it.",
      },
      newestMinor: {
        type: "integer",
        minimum: 1,
        default: Math.max(...minorsOfAnyTalos),
        description: "Newest minor version of Kubernetes 1.x, if the cluster's Talos supports it.",
      },
      kubeletMinorsBehind: {
        type: "integer",
        minimum: 0,
        default: kubeletMinorsBehind,
        description: "Minor versions that a kubelet may be older than its API server.",
      },
    },
  },
  (program, settings, report) => {
    collectUnknowns([
      () => {
        const version = clusterSetting(program, "kubernetesVersion");
        if (version === undefined) return;
        const minor = minorOf(toText(version));
        const supported = minorsOfTalos(program);
        const oldestMinor = Math.max(settings.oldestMinor, supported[0] ?? 0);
        const newestMinor = Math.min(settings.newestMinor, supported.at(-1) ?? Infinity);
        if (minor >= oldestMinor && minor <= newestMinor) return;
        const actual = `Kubernetes is ${formatJson(version)}`;
        const expected = `an exact version from v1.${oldestMinor} to v1.${newestMinor}`;
        report({ subject: "cluster", actual, expected });
      },
      ...programMachines(program).flatMap(({ subject, urn, setting }) => {
        const wanted = String(clusterSetting(program, "kubernetesVersion"));
        const tagAt = (...path: readonly string[]): string | undefined => {
          const image = setting(undefined, ...path, "image");
          return image === undefined ? undefined : (tagOf(toText(image)) ?? "none");
        };
        return [
          ...controlPlaneImages.map((part) => () => {
            const tag = tagAt("cluster", part);
            if (tag === undefined || tag === wanted) return;
            report({ subject, actual: `${part} is ${tag}`, expected: wanted, urn });
          }),
          () => {
            const tag = tagAt("machine", "kubelet");
            if (tag === undefined) return;
            const behind = minorOf(wanted) - minorOf(tag);
            if (behind >= 0 && behind <= settings.kubeletMinorsBehind) return;
            const expected = `${wanted}, or ${settings.kubeletMinorsBehind} minor versions older at most`;
            report({ subject, actual: `kubelet is ${tag}`, expected, urn });
          },
        ];
      }),
    ]);
  },
);
