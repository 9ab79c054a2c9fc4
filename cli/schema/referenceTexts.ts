import type { CoreSettings } from "../../config/schema";

/** The YAML example of each section of the core in the configuration reference. */
export const sectionExamples: Readonly<Record<keyof CoreSettings, string>> = {
  cluster: `
  name: hybrid
  gate: { timeoutSeconds: 900 }`,
  network: `
  adminCidrs: [203.0.113.7/32]
  reservedCidrs: { vpn: 10.8.0.0/24 }`,
  sites: `
  vps: { location: hil }
  home:
    lanCidr: 10.2.0.0/16
    gateway: 10.2.0.1
    nameservers: [10.2.0.1]
    proxmox: { endpoint: "https://10.2.0.2:8006/", node: atlas, insecure: true }`,
  nodes: `
  - { name: vps-0, site: vps, role: controlplane, serverType: cpx31, localPathGiB: 40 }
  - { name: home-0, site: home, role: worker, address: 10.2.2.1, vmId: 2201, cores: 4, memoryMiB: 8192 }
  # and the other nodes`,
  certificates: `
  email: ops@example.org
  environment: production`,
  gateway: `
  hostnames: [www.example.org, ai.example.org]`,
  registryMirrors: `
  docker.io: [https://mirror.example.org]`,
  talosPatches: `
  worker:
    - machine: { sysctls: { vm.max_map_count: "262144" } }`,
  keyNumbers: `
  app/diary/SESSION_KEY: 2`,
  helmValues: `
  cilium:
    debug: { enabled: true }`,
  dns: `
  nameServers:
    - { host: ns1.example.org, node: vps-0 }
    - { host: ns2.example.org, node: vps-1 }
  zones:
    - name: example.org
      records:
        - { name: "@", type: MX, values: [10 mail.example.net.] }`,
  vault: `
  snapshots: { bucket: hybrid-backups, endpoint: https://s3.example.net/ }
  oidc: { issuer: https://id.example.org/, clientId: vault, groups: { admin: [admins] } }`,
  inference: `
  hostname: ai.example.org
  models:
    - { name: "qwen3:14b", weightsMiB: 8871, cacheKiBPerToken: 160 }`,
  apps: `
  - { name: blog, image: "ghcr.io/me/blog:1.4.2", site: vps, port: 8080, hostname: blog.example.org }`,
  backup: `
  bucket: hybrid-backups
  endpoint: https://s3.example.net/`,
  appBackups: `
  bucket: hybrid-backups
  endpoint: https://s3.example.net/`,
  sharedStorage: `
  server: 10.2.0.2
  path: /tank/shared`,
  smtp: `
  host: smtp.example.net
  username: cluster@example.org
  from: cluster@example.org`,
  policy: `
  budget: { totalEuros: 200, vpsEuros: 200 }
  rules: { images-are-pinned: disabled }`,
};

/** What the rules of `config/changeRules.ts` mean. */
export const ruleDescriptions = `The column \`change\` gives the rule of each key:

| rule | meaning |
| --- | --- |
| In place | \`hybrid up\` applies the change. No node restarts. Pods that use the key may restart. |
| Node by node | \`hybrid up\` changes one node, or one pod of Galera, Vault or PowerDNS, at a time. It stops if that one does not become ready. |
| By \`hybrid upgrade\` | Only [the upgrade command](upgrades.md) installs the change on running nodes. |
| Refused | The preview and \`hybrid up\` stop before they change a resource. They print the steps, and the command that restores the value. |`;
