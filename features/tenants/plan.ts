import type { Plan } from "../../config/features/plan";
import type { CoreSettings } from "../../config/schema";
import { completeTenants, tenantLabel } from "./requests";
import type { Tenants } from "./schema";

export function planTenants(own: Tenants, core: CoreSettings): Plan {
  const tenants = completeTenants(own, core);
  return {
    namespaces: tenants.map(({ namespace }) => namespace),
    namespaceLabels: Object.fromEntries(
      tenants.map(({ name, namespace }) => [
        namespace,
        { [tenantLabel]: name, "pod-security.kubernetes.io/enforce": "restricted" },
      ]),
    ),
  };
}
