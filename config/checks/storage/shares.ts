import { pathFinding } from "../../problems/finding";
import { shareKey } from "../../model/storage/machineShares";
import { type Exports, machineSharesOf } from "../../model/storage/shares";
import { editFix, type Fix, placeholder, removalFix, settingFix } from "../../problems/fix";
import { isUntainted, type TopologyNode, vendorOf } from "../../model/nodes/topology";
import { machinesWithVolumes } from "../../model/storage/volumeClasses";
import { formatValue, type Problem } from "../../problems/problem";
import type { AnyShare } from "../../sections/sharedStorage";
import type { ValidParts } from "../../sections/values/validParts";
import { duplicates } from "../../../base/lists";
import {
  type Check,
  hasValidRoles,
  homeNodesOf,
  nodesOf,
  type PartialSettings,
  namedNode,
} from "../common/check";

/** The machines that can have a share. */
export const shareNodesOf = (settings: PartialSettings): readonly string[] =>
  machinesWithVolumes(settings).flatMap((node) => (isUntainted(node) ? (node.name ?? []) : []));

function smbProblem(path: string, value: string): Problem {
  const message = `expected the path of an NFS export such as '/volume1/photos' (SMB shares are not supported), got ${formatValue(value)}`;
  const fix = settingFix(path, placeholder("exported directory"));
  return { path, message, ...fix, finding: pathFinding("shares-are-nfs-exports", path) };
}

/** A warning, because an extension or a pod can serve NFS there. */
function ownServer(path: string, server: string, settings: PartialSettings): readonly Problem[] {
  const { name } = homeNodesOf(settings).find(({ node }) => node.address === server)?.node ?? {};
  if (name === undefined) return [];
  const message = `expected an NFS server, got ${formatValue(server)}, the address of the node ${name}; Talos serves no NFS`;
  const fix = shareNodesOf(settings).includes(name)
    ? editFix(`replace 'server' and 'path' by 'node: ${name}', for a share on that machine`)
    : settingFix(path, placeholder("address of the NFS server"));
  return [{ path, message, ...fix, isWarning: true }];
}

/** A share is on a machine or an NFS export. */
function formProblems(
  path: string,
  share: ValidParts<AnyShare>,
  settings: PartialSettings,
): readonly Problem[] {
  // Only an entry that the schema refuses has undefined values.
  if (Object.values(share).includes(undefined)) return [];
  const [node] = shareNodesOf(settings);
  const missing = (key: string, expected: string, fix: Fix): Problem => ({
    path: `${path}.${key}`,
    message: `is missing, expected ${expected}`,
    cause: "missing",
    ...fix,
  });
  const ofNfs = { server: "address of the NFS server", path: "exported directory" };
  const written = Object.keys(ofNfs).filter((key) => key in share);
  if ("node" in share) {
    const message = "expected none beside 'node', got one; it belongs to an NFS export";
    return written.map((key) => ({
      path: `${path}.${key}`,
      message,
      ...removalFix(`${path}.${key}`),
    }));
  }
  if ("filesystem" in share || (written.length === 0 && node !== undefined)) {
    const fix = settingFix(`${path}.node`, node ?? placeholder("machine that has the disk"));
    return [missing("node", "the machine that has the files", fix)];
  }
  if (share.path?.match(/^\/\/[^/]+\//)) return [smbProblem(`${path}.path`, share.path)];
  if (share.server && share.path) return ownServer(`${path}.server`, share.server, settings);
  return Object.entries(ofNfs)
    .filter(([key]) => !written.includes(key))
    .map(([key, text]) =>
      missing(key, `the ${text}`, settingFix(`${path}.${key}`, placeholder(text))),
    );
}

function reasonAgainstShare(node: TopologyNode | undefined): string {
  if (node === undefined) return "is not in hybrid:nodes";
  if (vendorOf(node) !== "nobody") return node.site === "vps" ? "is a VPS" : "is a VM";
  return isUntainted(node) ? "has no partition for volumes" : "runs no applications";
}

function nodeProblem(path: string, name: string, settings: PartialSettings): Problem {
  const [other] = shareNodesOf(settings);
  const { node } = nodesOf(settings).find((entry) => entry.node.name === name) ?? {};
  const reason = reasonAgainstShare(node);
  return {
    path,
    message: `expected a machine of your own that runs applications and has volumes, got ${formatValue(name)}, which ${reason}`,
    ...(other === undefined
      ? editFix("replace 'node' and 'filesystem' by 'server' and 'path' of an NFS export")
      : settingFix(path, other)),
    ...(node === undefined && namedNode),
  };
}

/** Checks where each share is. */
export const shares: Check = (settings) => {
  const { sharedStorage, shares: named = {} } = settings;
  const onMachines = machineSharesOf(settings as Exports);
  const disks = onMachines.filter(({ filesystem }) => filesystem !== undefined);
  return [
    ...(sharedStorage ? formProblems("sharedStorage", sharedStorage, settings) : []),
    ...Object.entries(named).flatMap(([name, share]) =>
      share ? formProblems(`shares.${name}`, share, settings) : [],
    ),
    ...onMachines
      .filter(({ node }) => hasValidRoles(settings) && !shareNodesOf(settings).includes(node))
      .map((share) => nodeProblem(`${shareKey(share)}.node`, share.node, settings)),
    ...duplicates(disks, ({ filesystem = "" }) => filesystem).map(([share, earlier]) => ({
      path: `${shareKey(share)}.filesystem`,
      message: `expected a disk of its own, got ${formatValue(share.filesystem)}, which hybrid:${shareKey(earlier)} has too`,
      ...editFix(`remove hybrid:${shareKey(share)}, and use directories of the other share`),
    })),
  ];
};
