import type { App } from "./apps";

/** The Pod Security Standard of its namespace. With a VPN, the other containers still keep to `podSecurity`. */
export const namespaceSecurity = ({ podSecurity, vpn }: App): App["podSecurity"] =>
  vpn === undefined ? podSecurity : "privileged";

/** What an entry states of its privileges, as inputs of `App`. The policy pack allows exactly these. */
export const declaredPrivileges = (app: App) => ({
  ...(namespaceSecurity(app) === "privileged" && { isPrivileged: true }),
  ...((app.devices ?? []).length > 0 && { devices: app.devices }),
  ...(app.gpu === true && { gpu: true }),
});
