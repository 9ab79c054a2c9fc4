import { programDrill } from "../../harness/declaration";

export default [
  programDrill({
    name: "talos",
    description:
      "one real Talos node under QEMU: machine config, volumes, our client, reset and restore",
    tools: ["talos-vm", "talosctl", "etcd", "etcdutl"],
    programs: ["drills/nodes/talos/main.ts"],
    isLong: true,
  }),
  programDrill({
    name: "talos-disks",
    description: "real Talos under QEMU: disks join a running node, with their files or formatted",
    tools: ["talos-vm", "talosctl", "etcd", "etcdutl", "pulumi"],
    programs: ["drills/nodes/talos/main.ts --only further-disks"],
  }),
];
