/*
 * Documented configuration keys of OpenBao 2.7 (https://openbao.org/docs/configuration/) and Vault
 * (https://developer.hashicorp.com/vault/docs/configuration) for the stanzas that the program renders.
 * Both servers silently ignore unknown keys in the storage and seal stanzas.
 */

export interface Stanza {
  readonly keys: readonly string[];
  /** Nested stanzas by type. */
  readonly stanzas?: Readonly<Record<string, Stanza>>;
}

const listener: Stanza = {
  keys: [
    "address",
    "cluster_address",
    "tls_cert_file",
    "tls_key_file",
    "tls_min_version",
    "tls_max_version",
    "tls_cipher_suites",
    "tls_client_ca_file",
    "tls_require_and_verify_client_cert",
    "http_idle_timeout",
    "http_read_timeout",
    "max_request_size",
    "max_request_duration",
  ],
  stanzas: { telemetry: { keys: ["unauthenticated_metrics_access"] } },
};

const raft: Stanza = {
  keys: [
    "path",
    "node_id",
    "performance_multiplier",
    "trailing_logs",
    "snapshot_threshold",
    "snapshot_interval",
    "max_entry_size",
    "autopilot_reconcile_interval",
    "autopilot_update_interval",
  ],
  stanzas: {
    retry_join: {
      keys: [
        "leader_api_addr",
        "auto_join",
        "auto_join_scheme",
        "auto_join_port",
        "leader_tls_servername",
        "leader_ca_cert_file",
        "leader_client_cert_file",
        "leader_client_key_file",
        "leader_ca_cert",
        "leader_client_cert",
        "leader_client_key",
      ],
    },
  },
};

const postgresql: Stanza = {
  keys: [
    "connection_url",
    "table",
    "max_idle_connections",
    "max_parallel",
    "ha_enabled",
    "ha_table",
  ],
};

const seals: Readonly<Record<string, Stanza>> = {
  "seal transit": {
    keys: [
      "address",
      "token",
      "key_name",
      "mount_path",
      "namespace",
      "disable_renewal",
      "tls_ca_cert",
      "tls_client_cert",
      "tls_client_key",
      "tls_server_name",
      "tls_skip_verify",
      "disabled",
    ],
  },
  "seal awskms": {
    keys: ["region", "access_key", "secret_key", "session_token", "kms_key_id", "endpoint"],
  },
  "seal gcpckms": { keys: ["credentials", "project", "region", "key_ring", "crypto_key"] },
  "seal azurekeyvault": {
    keys: [
      "tenant_id",
      "client_id",
      "client_secret",
      "environment",
      "vault_name",
      "key_name",
      "resource",
    ],
  },
};

const telemetry: Stanza = {
  keys: [
    "usage_gauge_period",
    "maximum_gauge_cardinality",
    "disable_hostname",
    "enable_hostname_label",
    "metrics_prefix",
    "prefix_filter",
    "prometheus_retention_time",
  ],
};

const plugin: Stanza = { keys: ["image", "command", "version", "args", "env", "sha256sum"] };

const sharedStanzas = {
  "listener tcp": listener,
  "storage raft": raft,
  "storage postgresql": postgresql,
  ...seals,
  telemetry,
  "service_registration kubernetes": { keys: ["namespace", "pod_name"] },
} as const;

/** Stanzas by type and labels. The empty name has the top-level keys. */
export const documentedStanzas: Readonly<
  Record<"openbao" | "vault", Readonly<Record<string, Stanza>>>
> = {
  openbao: {
    "": {
      keys: [
        "ui",
        "api_addr",
        "cluster_addr",
        "log_level",
        "default_lease_ttl",
        "plugin_directory",
      ],
    },
    ...sharedStanzas,
    "plugin kms awskms": plugin,
    "plugin kms gcpckms": plugin,
    "plugin kms azurekeyvault": plugin,
    "seal static": {
      keys: ["current_key_id", "current_key", "previous_key_id", "previous_key", "disabled"],
    },
    "audit file stdout": {
      keys: ["description", "local"],
      stanzas: { options: { keys: ["file_path", "log_raw", "hmac_accessor", "mode", "format"] } },
    },
  },
  vault: {
    "": {
      keys: ["ui", "disable_mlock", "api_addr", "cluster_addr", "log_level", "default_lease_ttl"],
    },
    ...sharedStanzas,
  },
};
