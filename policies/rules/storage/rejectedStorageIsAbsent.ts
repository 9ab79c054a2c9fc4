import { checkRejected, type Rejected } from "../../engine/rejected";
import { releaseRule } from "../../engine/releaseRule";

const ours = "local-path for data that replicates itself, Proxmox CSI at home, Hetzner CSI on VPS";
const rejected: readonly Rejected[] = [
  { name: "Longhorn", why: ours, trace: /longhorn/i },
  { name: "OpenEBS", why: ours, trace: /openebs/i },
  { name: "Rook-Ceph", why: ours, trace: /rook-ceph|\bceph\.(?:rook\.io|com)\b|ceph-csi|^rook\// },
  { name: "LINSTOR", why: ours, trace: /linstor|piraeus|drbd/i },
  { name: "Mayastor", why: ours, trace: /mayastor/i },
];

/** These systems need much processor time or write every block to several nodes. */
export const rejectedStorageIsAbsent = releaseRule(
  {
    name: "rejected-storage-is-absent",
    description: "No Longhorn, OpenEBS, Rook-Ceph, LINSTOR or Mayastor is installed.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps: "use the storage class hcloud-volumes, proxmox or local-path.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    checkRejected(resource, rejected, report);
  },
);
