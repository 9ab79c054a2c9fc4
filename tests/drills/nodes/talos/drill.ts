import { programDrill } from "../../harness/declaration";
import { missingOfGivenTalos } from "./programs";

export default [
  programDrill({
    name: "talos",
    description:
      "one real Talos node under QEMU: machine config, volumes, our client, reset and restore",
    dueAfter:
      "the volumes, components/talosNode/machines/own, our client of the Talos API, or the version of Talos",
    tools: ["talos-vm", "talosctl", "etcd", "etcdutl", "pulumi"],
    missing: missingOfGivenTalos,
    programs: ["tests/drills/nodes/talos/main.ts"],
    isLong: true,
  }),
  programDrill({
    name: "talos-disks",
    description: "real Talos under QEMU: disks join a running node, with their files or formatted",
    dueAfter: "'hybrid node add', the disks of shares, or the version of Talos",
    tools: ["talos-vm", "talosctl", "etcd", "etcdutl", "pulumi"],
    missing: missingOfGivenTalos,
    programs: ["tests/drills/nodes/talos/main.ts --only further-disks"],
  }),
];
