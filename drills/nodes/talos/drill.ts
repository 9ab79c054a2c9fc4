import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "talos",
  description:
    "one real Talos node under QEMU: machine config, volumes, our client, reset and restore",
  tools: ["talos-vm", "talosctl", "etcd", "etcdutl"],
  programs: ["drills/nodes/talos/main.ts"],
  isLong: true,
});
