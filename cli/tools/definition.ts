import { defineCommand } from "../commandLine/definition";

export const toolsCommand = defineCommand({
  name: "tools",
  summary: "install pulumi, talosctl, kubectl, helm and rclone for your own commands",
  details: "They are linked in .tools/bin. Every other command installs what it needs by itself.",
  options: { etcd: { description: "also etcdutl, which restores a snapshot of etcd" } },
  needs: ({ etcd }) => ({
    tools: [
      "pulumi",
      "gateway-api",
      "talosctl",
      "kubectl",
      "helm",
      "rclone",
      ...(etcd ? (["etcdutl"] as const) : []),
    ],
  }),
  examples: ["hybrid tools"],
  load: () => import("./run"),
});
