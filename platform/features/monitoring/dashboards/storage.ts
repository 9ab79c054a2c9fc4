import { bars, type Dashboard, filling, graph, rateBy } from "./dashboard";

const byClaim = (series: string): string => `max by (namespace, persistentvolumeclaim) (${series})`;
const claim = "{{namespace}}/{{persistentvolumeclaim}}";
const available = "kubelet_volume_stats_available_bytes";
const disks = '{fstype=~"xfs|ext4"}';
const wholeDisks = '{device=~"[sv]d[a-z]+|nvme[0-9]+n[0-9]+"}';

export const storageDashboard: Dashboard = {
  name: "storage",
  title: "Storage",
  rows: [
    [
      bars(
        "Fullest volumes",
        {
          [claim]: `sort_desc(topk(12, ${byClaim(`1 - ${available} / kubelet_volume_stats_capacity_bytes`)}))`,
        },
        filling,
      ),
      bars(
        "Fullest file systems of nodes",
        {
          "{{node}} {{device}}": `sort_desc(topk(12, max by (node, device) (1 - node_filesystem_avail_bytes${disks} / node_filesystem_size_bytes${disks})))`,
        },
        filling,
      ),
    ],
    [
      bars(
        "Time until a volume is full",
        {
          [claim]: `sort(${byClaim(`${available} / (-deriv(${available}[6h]) > 0)`)} < 90 * 86400)`,
        },
        {
          unit: "s",
          limits: { orange: 14 * 86_400, red: 4 * 86_400 },
          description: "At the growth of the last six hours. Empty if every volume lasts 90 days.",
        },
      ),
      bars(
        "Time since the last backup job",
        {
          "{{namespace}}/{{cronjob}}":
            'sort_desc(time() - max by (namespace, cronjob) (kube_cronjob_status_last_successful_time{cronjob=~".*(backup|snapshot).*"}))',
        },
        { unit: "s" },
      ),
      bars(
        "Claimed by storage class",
        {
          "{{storageclass}}": `sum by (storageclass) (kube_persistentvolumeclaim_resource_requests_storage_bytes
          * on (namespace, persistentvolumeclaim) group_left (storageclass) kube_persistentvolumeclaim_info)`,
        },
        { unit: "bytes" },
      ),
    ],
    [
      graph(
        "Used by each volume",
        { [claim]: byClaim("kubelet_volume_stats_used_bytes") },
        { unit: "bytes" },
      ),
      graph(
        "etcd database, share of its quota",
        { "{{node}}": "etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes" },
        filling,
      ),
    ],
    [
      graph(
        "Disk throughput",
        {
          "{{node}} read": rateBy("node", `node_disk_read_bytes_total${wholeDisks}`),
          "{{node}} written": rateBy("node", `node_disk_written_bytes_total${wholeDisks}`),
        },
        { unit: "Bps" },
      ),
      graph(
        "Time that a disk is busy",
        {
          "{{node}} {{device}}": rateBy(
            "node, device",
            `node_disk_io_time_seconds_total${wholeDisks}`,
          ),
        },
        filling,
      ),
    ],
  ],
};
