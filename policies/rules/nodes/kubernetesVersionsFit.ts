import { tagOf } from "../../read/images";
import { programMachines } from "../../read/programMachines";
import { type Program, programRule } from "../../engine/rule";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, toText, valueAt } from "../../../config/base/values";
import { parseVersion } from "../../../config/base/versions";

const controlPlaneImages = ["apiServer", "controllerManager", "scheduler"] as const;

/** NaN for anything but a release of Kubernetes 1.x. */
function minorOf(text: string): number {
  const { major, minor, version } = parseVersion(text);
  return major === 1 && [version, `v${version}`].includes(text) ? minor : Number.NaN;
}

function clusterVersion({ inputs }: Program): unknown {
  const cluster = inputs.find(({ type }) => type === resourceType.hybridCluster);
  return cluster && valueAt(cluster.props["cluster"], "kubernetesVersion");
}

/** Kubernetes supports no kubelet that is newer than the API server, or much older. */
export const kubernetesVersionsFit = programRule(
  {
    name: "kubernetes-versions-fit",
    description:
      "Talos supports the Kubernetes version, and the components of Kubernetes stay within the supported version skew.",
    severity: "high",
    remediationSteps:
      "set `kubernetesVersion` in `hybrid:cluster`, and remove images of Kubernetes from the patches.",
    thresholds: {
      oldestMinor: {
        type: "integer",
        minimum: 1,
        default: 31,
        description: "Oldest minor version of Kubernetes 1.x that this Talos supports.",
      },
      newestMinor: {
        type: "integer",
        minimum: 1,
        default: 36,
        description: "Newest minor version of Kubernetes 1.x that this Talos supports.",
      },
      kubeletMinorsBehind: {
        type: "integer",
        minimum: 0,
        default: 3,
        description: "Minor versions that a kubelet may be older than its API server.",
      },
    },
  },
  (program, { oldestMinor, newestMinor, kubeletMinorsBehind }, report) => {
    collectUnknowns([
      () => {
        const version = clusterVersion(program);
        if (version === undefined) return;
        const minor = minorOf(toText(version));
        if (minor >= oldestMinor && minor <= newestMinor) return;
        const actual = `Kubernetes is ${formatJson(version)}`;
        const expected = `an exact version from v1.${oldestMinor} to v1.${newestMinor}`;
        report({ subject: "cluster", actual, expected });
      },
      ...programMachines(program).flatMap(({ subject, urn, setting }) => {
        const wanted = String(clusterVersion(program));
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
            if (behind >= 0 && behind <= kubeletMinorsBehind) return;
            const expected = `${wanted}, or ${kubeletMinorsBehind} minor versions older at most`;
            report({ subject, actual: `kubelet is ${tag}`, expected, urn });
          },
        ];
      }),
    ]);
  },
);
