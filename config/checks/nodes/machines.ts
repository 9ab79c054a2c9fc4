import { editFix, placeholder, removalFix, settingFix } from "../../problems/fix";
import { diskName } from "../../sections/machine";
import { systemGiB } from "../../model/storage/systemDisk";
import { topologyOf } from "../../model/nodes/topology";
import { formatValue, type Problem } from "../../problems/problem";
import type { HomeNodeSettings } from "../../sections/settings";
import { isRecord, valueAt } from "../../../base/values";
import { type Check, homeNodesOf, type NodeAt } from "../common/check";

/** Why a kind of hardware cannot be a node. */
export const unsupportedHardware = {
  arm: "ARM is not supported: several images of the platform exist only for x86-64",
  secureBoot:
    "Secure Boot is not supported: it needs other images, and Sidero's keys in the firmware",
  wifi: "Wi-Fi is not supported: the kernel of Talos has no drivers for it",
} as const;

const unsupportedKeys: readonly (readonly [RegExp, string])[] = [
  [/^(arch|architecture|arm|arm64|overlay)$/i, unsupportedHardware.arm],
  [/^secure-?boot$/i, unsupportedHardware.secureBoot],
  [/^(wi-?fi|wlan|wireless|ssid)$/i, unsupportedHardware.wifi],
];

const onVps =
  "expected only at home, got it on the site vps; the program orders each VPS at Hetzner, behind a firewall that it manages";

const onMachine: Readonly<Record<string, string>> = {
  gpu: "; for Intel or AMD graphics, give the application 'graphics: true'",
  extensions: "; list them in 'machine.extensions'",
};

function keyProblems(node: Readonly<Record<string, unknown>>, entry: string): readonly Problem[] {
  const { site, machine, vmId } = node;
  const atHome = String(site).toLowerCase() === "home";
  const remove = (key: string, message: string): Problem => {
    const path = `${entry}.${key}`;
    return { path, message, ...removalFix(path) };
  };
  if (machine === undefined) {
    if (!atHome || vmId !== undefined) return [];
    const path = `${entry}.vmId`;
    const message =
      "is missing, expected the id of a VM in Proxmox; a machine without Proxmox has 'machine' instead (docs/start/machines.md)";
    return [{ path, message, cause: "missing", ...settingFix(path, placeholder("unused VM id")) }];
  }
  if (String(site).toLowerCase() === "vps") return [remove("machine", onVps)];
  const keys = [
    ...Object.keys(node).map((key) => ({ key, path: key })),
    ...Object.keys(isRecord(machine) ? machine : {}).map((key) => ({
      key,
      path: `machine.${key}`,
    })),
  ];
  return [
    ...["vmId", "host", "systemDiskGiB", "gpu", "extensions"]
      .filter((key) => node[key] !== undefined)
      .map((key) =>
        remove(
          key,
          `expected only for a VM, got ${formatValue(node[key])} beside 'machine'${onMachine[key] ?? ""}`,
        ),
      ),
    ...keys.flatMap(({ key, path }) =>
      unsupportedKeys.flatMap(([name, reason]) =>
        name.test(key) ? remove(path, `unknown key; ${reason}`) : [],
      ),
    ),
  ];
}

/** The keys that a node's vendor needs or excludes. It reads the written sections, in which no key has a default. */
export function vendorKeys(sections: Readonly<Record<string, unknown>>): readonly Problem[] {
  const written: readonly unknown[] = Array.isArray(sections["nodes"]) ? sections["nodes"] : [];
  const problems = written.flatMap((node, index) =>
    isRecord(node) ? keyProblems(node, `nodes[${index}]`) : [],
  );
  const hasVm = written.some(
    (node) => valueAt(node, "vmId") !== undefined && valueAt(node, "machine") === undefined,
  );
  const home = valueAt(sections, "sites", "home");
  if (!hasVm || !isRecord(home) || home["proxmox"] !== undefined) return problems;
  const path = "sites.home.proxmox";
  const fix = editFix(`make hybrid:${path} a map of endpoint, node`);
  return [
    {
      path,
      message: "is missing, expected a map, because a node is a VM",
      cause: "missing",
      ...fix,
    },
    ...problems,
  ];
}

function diskProblems({ path: entry, node }: NodeAt<HomeNodeSettings>): readonly Problem[] {
  const { disk, dataDisk, volumesGiB } = node.machine ?? {};
  const problems = Object.entries({ disk, dataDisk }).flatMap(
    ([key, selector]): readonly Problem[] => {
      const given = [selector?.wwid, selector?.serial].filter((value) => value !== undefined);
      // A map with an invalid value has all keys, and the schema reports that value.
      const isValid = selector !== undefined && !Object.values(selector).includes(undefined);
      if (!isValid || given.length === 1) return [];
      const path = `${entry}.machine.${key}`;
      const message = `expected one of wwid and serial, got ${given.length === 0 ? "neither" : "both"}; Talos erases the first disk that matches`;
      return [
        {
          path,
          message,
          ...editFix(`let 'hybrid node add ${node.address ?? "<address>"}' write hybrid:${path}`),
        },
      ];
    },
  );
  if (problems.length > 0 || disk?.sizeGiB === undefined) return problems;
  if (dataDisk !== undefined && diskName(dataDisk) === diskName(disk)) {
    const path = `${entry}.machine.dataDisk`;
    return [
      {
        path,
        message: `expected another disk than 'disk', got ${diskName(disk)}`,
        ...removalFix(path),
      },
    ];
  }
  const { localPathGiB = 0 } = node;
  const freeGiB = disk.sizeGiB - systemGiB - localPathGiB;
  if (freeGiB < 0) {
    const path = `${entry}.machine.disk.sizeGiB`;
    const message = `expected at least ${systemGiB + localPathGiB} (${systemGiB} for the system, and localPathGiB), got ${disk.sizeGiB}`;
    return [
      { path, message, ...editFix(`name a larger disk, or lower hybrid:${entry}.localPathGiB`) },
    ];
  }
  const roomGiB = dataDisk === undefined ? freeGiB : (dataDisk.sizeGiB ?? Infinity);
  if (volumesGiB === undefined || volumesGiB <= roomGiB) return [];
  const path = `${entry}.machine.volumesGiB`;
  const why =
    dataDisk === undefined
      ? `the disk without ${systemGiB} for the system, and without localPathGiB`
      : "the size of dataDisk";
  return [
    {
      path,
      message: `expected at most ${roomGiB} (${why}), got ${volumesGiB}`,
      ...settingFix(path, roomGiB),
    },
  ];
}

/** Checks the disks of existing machines, and that their zone is not that of a Proxmox host. */
export const machines: Check = (settings) =>
  homeNodesOf(settings)
    .filter(({ node }) => node.machine !== undefined)
    .flatMap((machine): readonly Problem[] => {
      const { name = "" } = machine.node;
      if (!topologyOf(settings).hosts.includes(name)) return diskProblems(machine);
      const path = `${machine.path}.name`;
      const message = `expected another name than that of a Proxmox host, got ${formatValue(name)}; both are zones in Kubernetes`;
      return [{ path, message, ...settingFix(path, `${name}-0`) }, ...diskProblems(machine)];
    });
