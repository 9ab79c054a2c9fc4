import type { Program } from "./mutation/mutants";

const isOfCloud = ({ type, name }: Program[number]): boolean =>
  type.startsWith("hcloud:") ||
  type === "pulumi:providers:hcloud" ||
  name.startsWith("talos-vps-") ||
  ["hybrid-storage-hcloud", "hybrid-storage-hcloud-token", "hybrid-vps"].includes(name);

const changed = (program: Program, change: (text: string) => string): Program =>
  JSON.parse(change(JSON.stringify(program))) as Program;

/** Replaces the names and addresses of the VPS by those of control planes at home. */
const movedHome = (text: string): string =>
  text
    .replaceAll("talos-vps-cp-0", "talos-pve-cp-1")
    .replaceAll("talos-vps-cp-1", "talos-pve-cp-2")
    .replaceAll("5.78.43.147", "10.2.1.2")
    .replaceAll("5.78.106.249", "10.2.1.3")
    .replaceAll('"hybrid.cluster/site":"vps"', '"hybrid.cluster/site":"home"')
    .replaceAll('"values":["vps"]', '"values":["home"]');

/** A copy of the home control plane with its own name and address. */
const another = (text: string, index: number): string =>
  text
    .replaceAll("talos-pve-cp-0", `talos-pve-cp-${index}`)
    .replaceAll(/10\.2\.1\.1(?!\d)/g, `10.2.1.${index + 1}`)
    .replaceAll("2101", `${2_101 + index}`);

/**
 * The production program without Hetzner, with three control planes at home. It stands for an owner's program
 * without `hybrid:nodes`, which needs the preset.
 */
export function homeProgram(production: Program): Program {
  const isFirst = ({ name }: Program[number]): boolean => name === "talos-pve-cp-0";
  const taking = (text: string): string =>
    text.replaceAll(
      "allowSchedulingOnControlPlanes: false",
      "allowSchedulingOnControlPlanes: true",
    );
  const kept = production.filter((subject) => !isOfCloud(subject));
  const controlPlanes = changed(kept.filter(isFirst), taking);
  const others = changed(
    kept.filter((subject) => !isFirst(subject)),
    movedHome,
  );
  // Components register before their children, and machines before their workloads.
  const at = others.findIndex(({ type }) => type.startsWith("proxmoxve:index/vmLegacy"));
  return [
    ...others.slice(0, at),
    ...controlPlanes,
    ...[1, 2].flatMap((index) => changed(controlPlanes, (text) => another(text, index))),
    ...others.slice(at),
  ];
}
