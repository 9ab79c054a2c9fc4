import type { CoreSettings } from "../../config/schema";
import type { BackupSecretKey, SecretKey, VaultSecretKey } from "../../config/secrets";

/** The YAML example of each section in the configuration reference. */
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
  helmValues: `
  cilium:
    hubble: { enabled: true }`,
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
  appBackups: `
  bucket: hybrid-backups
  endpoint: https://s3.example.net/`,
  sharedStorage: `
  server: 10.2.0.2
  path: /tank/shared`,
  policy: `
  budget: { totalEuros: 200, vpsEuros: 200 }
  rules: { images-are-pinned: disabled }`,
};

export const secretDescriptions: Readonly<
  Record<SecretKey | BackupSecretKey | VaultSecretKey, string>
> = {
  hcloudToken: "Required. API token of the Hetzner project, with write access.",
  hcloudCsiToken: "Required. Second Hetzner token with write access, for the CSI driver.",
  proxmoxApiToken: "Required. Proxmox API token: `user@realm!token=uuid`.",
  sealingCertificate: "Required. Certificate (PEM) that encrypts SealedSecrets.",
  sealingPrivateKey: "Required. Private key (PEM) that decrypts SealedSecrets.",
  backupAccessKeyId: "For backups. S3 access key id with write access to the buckets.",
  backupSecretKey: "For backups. S3 secret access key.",
  vaultTransitToken: "For `vault.unseal.by: transit`. Token that may use the transit key.",
  vaultAwsAccessKeyId: "For `vault.unseal.by: awskms`. AWS access key id.",
  vaultAwsSecretAccessKey: "For `vault.unseal.by: awskms`. AWS secret access key.",
  vaultGcpCredentials: "For `vault.unseal.by: gcpckms`. JSON key of a service account.",
  vaultAzureClientSecret: "For `vault.unseal.by: azurekeyvault`. Client secret.",
  vaultPostgresUrl:
    "For `vault.storage.backend: postgresql`. `postgres://user:password@host:5432/database?sslmode=verify-full`.",
  vaultOidcClientSecret: "For `vault.oidc`. Client secret at the identity provider.",
};

/** What the rules of `config/changeRules.ts` mean. */
export const ruleDescriptions = `The column \`change\` gives the rule of each key:

| rule | meaning |
| --- | --- |
| In place | \`pulumi up\` applies the change. No node restarts. Pods that use the key may restart. |
| Node by node | \`pulumi up\` changes one node, or one pod of Galera, Vault or PowerDNS, at a time. It stops if that one does not become ready. |
| By \`make upgrade\` | Only [the upgrade command](upgrades.md) installs the change on running nodes. |
| Refused | The preview and \`pulumi up\` stop before they change a resource. They print the steps, and the command that restores the value. |`;
