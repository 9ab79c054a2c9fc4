const plugins = [
  "errors",
  "kubernetes cluster.local",
  "forward . /etc/resolv.conf",
  "cache 30",
  "reload",
];

/** The ConfigMap that Talos creates, with its one server block and the plugins that decide an answer. */
export const talosCoreDns = {
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "coredns", namespace: "kube-system" },
  data: { Corefile: `.:53 {\n${plugins.map((plugin) => `    ${plugin}\n`).join("")}}\n` },
} as const;
