import type { TenantListener } from "../features/plan";
import type { Settings } from "../../sections/settings";

type Gateway = Pick<Settings["gateway"], "proxy">;

/** Namespace of the shared Gateway and of the certificates it serves. */
export const gatewayNamespace = "gateway";
export const gatewayName = "shared";

/** Takes the place of `*.` in the names of listeners and certificates. */
export const wildcardSuffix = ".0-wildcard";

/** Name of the Gateway's listener for plain HTTP, which accepts all host names. */
export const httpListener = "http";

/** Whether the Gateway terminates TLS. Otherwise the owner's proxy does, and all routes use `httpListener`. */
export const terminatesTls = ({ proxy }: Gateway = {}): boolean => proxy?.tls !== false;

/** An annotation of the shared Gateway, with the value `true`. It tells the policy pack that the proxy has the certificates. */
export const tlsAtProxyKey = "hybrid.cluster/tls-at-proxy";

/** The listeners of the tenants. */
export const tenantListenersOf = ({
  features = [],
}: Pick<Settings, "features">): readonly TenantListener[] =>
  features.flatMap(({ plan }) => plan.tenantListeners ?? []);

/** Whether the cluster can have namespaces of tenants, also of removed ones. */
export const hasTenants = ({ features = [] }: Pick<Settings, "features">): boolean =>
  features.some(({ plan }) => plan.tenantListeners !== undefined);

/** Whether the routes of a listener can get requests for a host name. A wildcard matches one label or more. */
export const covers = (listener: string, hostname: string): boolean =>
  listener.startsWith("*.") ? hostname.endsWith(listener.slice(1)) : listener === hostname;
