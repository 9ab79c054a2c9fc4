/**
 * The findings of the checks that `hybrid:policy.exemptions` can allow, by the name that it takes as `rule`.
 * The policy pack reads the same list of exemptions, and leaves these to the program.
 */
export const findingNames = [
  "backups-leave-the-cluster",
  "bucket-endpoints-omit-the-bucket",
  "bucket-endpoints-omit-credentials",
  "changed-settings-are-valid",
  "cnames-stand-alone",
  "databases-are-not-on-shares",
  "databases-are-on-volumes",
  "devices-are-not-directories",
  "discovery-is-outside-the-cluster",
  "dns-target-is-not-a-tunnel",
  "example-values-are-replaced",
  "extension-services-are-configured",
  "gateway-address-is-announced",
  "gpus-are-supported",
  "images-take-their-overrides",
  "login-names-are-unique",
  "nodes-can-boot",
  "oidc-clients-are-restricted",
  "oidc-clients-are-used",
  "overrides-fit-a-new-cluster",
  "pods-fit-into-memory",
  "postgres-images-fit-the-operator",
  "postgres-images-have-the-extensions",
  "sealing-certificate-has-its-key",
  "shares-are-nfs-exports",
  "shares-are-not-served",
  "internal-paths-are-closed",
  "vpns-are-not-bypassed",
] as const;

export type FindingName = (typeof findingNames)[number];
