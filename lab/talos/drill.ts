import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "talos",
  description:
    "one real Talos node under QEMU: machine config, volumes, our client, reset and restore",
  tools: ["talos-vm", "talosctl", "etcd", "etcdutl"],
  programs: ["lab/talos/main.ts"],
  isLong: true,
});
