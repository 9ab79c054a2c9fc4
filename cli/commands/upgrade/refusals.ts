import { nodeInstaller } from "../../../components/talosNode/machineConfig/installer";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { imageFields, imageIn } from "../../../components/talosNode/machineConfig/versions";
import type { Json } from "../../../base/json";
import { formatValue } from "../../../config/problems/problem";
import type { Settings } from "../../../config/sections/settings";
import { schematicIdOf } from "../../../config/model/nodes/schematicId";
import { isOlder, minorDistance, minorOf, parseVersion, tagOf } from "../../../base/versions";
import { supportedVersions, talosReleaseOf, versionObstacle } from "../../../catalog/talosVersions";
import { needsGpuConsent } from "../../../config/model/nodes/labels";
import { gpuRisk } from "../../deploy/nodes/preparation";
import type { RunningNode } from "../../deploy/nodes/runningVersions";
import {
  raisesEtcd,
  versionKeyOf,
  type UpgradeStep,
  type UpgradeTarget,
} from "../../deploy/nodes/upgradeSteps";

/** @throws Error with the reasons, if there are any */
export function refuseUpgrade(reasons: readonly string[]): void {
  if (reasons.length === 0) return;
  throw new Error(["The upgrade is refused:", ...new Set(reasons)].join("\n  "));
}

/** Skipped and older minor versions. */
export const pathRefusals = (steps: readonly UpgradeStep[]): readonly string[] =>
  steps.flatMap(({ part, from, to }) => {
    const obstacle = versionObstacle(from, to);
    if (obstacle === undefined) return [];
    const next = minorOf(parseVersion(from).inc("minor").version);
    const fix = minorDistance(from, to) < 0 ? from : `the newest release of ${next} first`;
    return `hybrid:cluster.${versionKeyOf(part)}: ${obstacle}, got ${formatValue(to)} for ${formatValue(from)}. Fix: set it to ${fix}`;
  });

/** Control planes whose etcd is too old for a rolling upgrade to the next minor version. */
export const etcdRefusals = (
  { nodes }: Settings,
  steps: readonly UpgradeStep[],
): readonly string[] =>
  steps.filter(raisesEtcd).flatMap(({ node, from, to }) => {
    const { release = "", upgradableFrom = from } = talosReleaseOf(from) ?? {};
    const isMember = nodes.some(({ name, role }) => name === node && role === "controlplane");
    if (!isMember || !isOlder(from, upgradableFrom)) return [];
    return `hybrid:cluster.talosVersion: etcd needs Talos ${upgradableFrom} or newer on all control planes before its next minor version, got ${formatValue(to)} for ${formatValue(from)}. Fix: set it to ${release} first`;
  });

/** Pairs of Talos and Kubernetes that a node would run during or after the upgrade, and that are not supported. */
export const pairRefusals = (
  target: UpgradeTarget,
  running: readonly RunningNode[],
): readonly string[] =>
  running.flatMap(({ versions }) => {
    const talos = target.talosVersion ?? versions.talos[0];
    if (talos === undefined) return [];
    const supported = supportedVersions.find(
      (candidate) => candidate.talos === minorOf(talos),
    )?.kubernetes;
    const fix =
      supported === undefined
        ? `set hybrid:cluster.talosVersion to a release of ${supportedVersions.map((candidate) => candidate.talos).join(", ")}`
        : `use Kubernetes ${supported.join(", ")} with it`;
    return [...versions.apiServer, ...versions.kubelet, target.kubernetesVersion ?? []]
      .flat()
      .filter((version) => supported?.includes(minorOf(version)) !== true)
      .map(
        (version) =>
          `hybrid:cluster: Talos ${talos} with Kubernetes ${version} is not supported. Fix: ${fix}`,
      );
  });

/** Images in `talosPatches`, which would keep a part of Kubernetes at its version. */
export function patchRefusals(
  { talosPatches }: Settings,
  steps: readonly UpgradeStep[],
): readonly string[] {
  const patches = Object.values(talosPatches).flat() as readonly Json[];
  return steps.flatMap(({ part }) =>
    (part === "talos" ? [] : imageFields[part])
      .filter((field) => imageIn(patches, ...field) !== "")
      .map(
        (field) =>
          `hybrid:talosPatches: ${field.join(".")}.image overrides the Kubernetes version. Fix: remove it`,
      ),
  );
}

/** Installers in `talosPatches` that have another version than their node must boot. */
export const installerRefusals = (
  settings: Settings,
  steps: readonly UpgradeStep[],
): readonly string[] =>
  steps.flatMap(({ part, node: name, to }) => {
    const node = allNodes(settings).find((candidate) => candidate.name === name);
    if (part !== "talos" || node === undefined) return [];
    const installer = nodeInstaller(settings, node, to);
    // Only the tags of an Image Factory are known to be versions.
    if (schematicIdOf(installer) === "" || tagOf(installer) === to) return [];
    return `hybrid:talosPatches: machine.install.image: expected the tag ${to}, got ${formatValue(installer)}. Fix: set this tag`;
  });

/** GPU nodes that would reboot without `gpu.allowReboot`. */
export const gpuRefusals = (
  settings: Settings,
  steps: readonly UpgradeStep[],
  command: string,
): readonly string[] =>
  allNodes(settings)
    .filter(needsGpuConsent)
    .filter(({ name }) => steps.some(({ node, part }) => node === name && part === "talos"))
    .map(
      ({ name }) =>
        `${name}: ${gpuRisk}. Fix: when you can restart the host, run '${command} --gpu'`,
    );
