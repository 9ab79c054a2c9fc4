import { defineCommand } from "../../stack/command";

export const toolsCommand = defineCommand({
  name: "tools",
  summary: "install pulumi, talosctl, kubectl, helm, rclone and other tools for your own commands",
  details:
    "The others are hcloud, hcloud-upload-image and bao. All are linked in .tools/bin. It also installs Pulumi's provider plugins. Every other command installs what it needs by itself. If one cannot be installed, the others still are. Without a plugin, or without one of those three, the exit code is still 0.",
  options: {
    etcd: { description: "also etcdutl, which restores a snapshot of etcd" },
    stack: {
      value: "name",
      description:
        "talosctl and etcdutl follow the Talos of this stack. Default: the selected stack, or the only one; else the newest Talos",
    },
  },
  examples: ["hybrid tools"],
  load: () => import("./run"),
});
