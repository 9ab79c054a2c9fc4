/** They need only the Talos API, and no namespace. */
export const talosChecks = ["kubespan", "etcd"] as const;

/** In the order in which they run. `policy` restricts the pods of the checks before it. */
export const checkNames = [
  ...talosChecks,
  "pods",
  "network",
  "services",
  "dns",
  "nameservers",
  "delegation",
  "gateway",
  "https",
  "login",
  "registry",
  "policy",
  "volumes",
  "vault",
  "models",
] as const;
export type CheckName = (typeof checkNames)[number];

export const defaultTimeoutSeconds = 180;
