import type { Lease } from "../../../base/kubernetes/kinds/builtIn";
import { gatewayName, gatewayNamespace } from "../../../config/model/network/gatewayListeners";

import { nameOf } from "../../stack/cluster/objects";
import { renewalOf } from "../status/clocks";

/** Cilium separates the namespace from the Service by a dot since 1.20.5, and by a hyphen before. */
const leaseNames = new Set(
  [".", "-"].map(
    (separator) => `cilium-l2announce-${gatewayNamespace}${separator}cilium-gateway-${gatewayName}`,
  ),
);

/**
 * The node that announces `gateway.address`. An upgrade can leave the earlier lease with its last holder, so the
 * newest renewal decides.
 *
 * @param leases the Lease objects in Cilium's namespace
 */
export const announcingNode = (leases: readonly Lease[]): string | undefined =>
  leases
    .filter((lease) => leaseNames.has(nameOf(lease)))
    .toSorted((a, b) => renewalOf(b).localeCompare(renewalOf(a)))
    .map((lease) => lease.spec?.holderIdentity)
    .find(Boolean);
