import type { Settings } from "../../config/sections/settings";
import { type Flavor, flavors, vaultUrls } from "./flavors";
import { type HclBlock, hcl } from "./hcl";
import { apiPort, clusterPort } from "./names";
import { sealOf } from "./seal";
import { pluginBlocks, pluginDirectory } from "./sealPlugins";

/** Mount paths in a Vault pod: the server certificate, and the files of the Secret `startSecret`. */
export const directories = { tls: "/etc/vault-tls", seal: "/etc/vault-seal" } as const;

function storageBlock(storage: Settings["vault"]["storage"], flavor: Flavor): HclBlock {
  if (storage.backend === "postgresql") {
    return {
      type: "storage",
      labels: ["postgresql"],
      // The URL contains a password, so Vault reads it from the environment.
      body: { attributes: { table: storage.table, ha_enabled: "true" } },
    };
  }
  return {
    type: "storage",
    labels: ["raft"],
    body: {
      attributes: {
        path: `${flavor.directory}/data`,
        performance_multiplier: storage.performanceMultiplier,
      },
      // Lists every server, so a new or empty server can join through any of them.
      blocks: vaultUrls(flavor).map((url) => ({
        type: "retry_join",
        body: {
          attributes: { leader_api_addr: url, leader_ca_cert_file: `${directories.tls}/ca.crt` },
        },
      })),
    },
  };
}

/** Logs every request and response to the pod's log. Secret values are hashed. */
const auditDevice: HclBlock = {
  type: "audit",
  labels: ["file", "stdout"],
  body: { blocks: [{ type: "options", body: { attributes: { file_path: "stdout" } } }] },
};

/**
 * Configuration file of a Vault server. It contains no secrets, because the chart stores it in a
 * ConfigMap.
 */
export function vaultConfiguration(settings: Settings["vault"]): string {
  const flavor = flavors[settings.flavor];
  const plugins = pluginBlocks(settings);
  return hcl({
    attributes: {
      ui: true,
      // Vault requires the setting with Raft. OpenBao has removed it. Talos has no swap.
      ...(flavor.name === "vault" && { disable_mlock: true }),
      ...(plugins.length > 0 && { plugin_directory: pluginDirectory(settings) }),
    },
    blocks: [
      {
        type: "listener",
        labels: ["tcp"],
        body: {
          attributes: {
            address: `[::]:${String(apiPort)}`,
            cluster_address: `[::]:${String(clusterPort)}`,
            tls_cert_file: `${directories.tls}/tls.crt`,
            tls_key_file: `${directories.tls}/tls.key`,
            tls_min_version: "tls12",
          },
          // Prometheus cannot log in to Vault. Metrics contain no secrets, and network policies limit the
          // clients.
          blocks: [
            { type: "telemetry", body: { attributes: { unauthenticated_metrics_access: true } } },
          ],
        },
      },
      storageBlock(settings.storage, flavor),
      ...plugins,
      ...sealOf(settings, directories.seal).blocks,
      // OpenBao accepts audit devices only in this file, Vault only through its API.
      ...(flavor.name === "openbao" ? [auditDevice] : []),
      {
        type: "telemetry",
        body: { attributes: { prometheus_retention_time: "24h", disable_hostname: true } },
      },
      { type: "service_registration", labels: ["kubernetes"], body: {} },
    ],
  });
}
