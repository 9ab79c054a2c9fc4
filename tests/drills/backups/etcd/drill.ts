import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "etcd",
  description:
    "three real etcd members and an API server: total loss, restore, corrupted snapshots, kills",
  tools: ["talos-config", "etcd", "etcdctl", "etcdutl", "kube-apiserver"],
  programs: ["tests/drills/backups/etcd/main.ts"],
});
