import { type Json, textAt } from "../../../config/base/json";
import { gatewayName, gatewayNamespace } from "../../../config/model/network/gatewayListeners";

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
export const announcingNode = (leases: readonly Json[]): string | undefined =>
  leases
    .filter((lease) => leaseNames.has(textAt(lease, "metadata", "name")))
    .toSorted((a, b) =>
      textAt(b, "spec", "renewTime").localeCompare(textAt(a, "spec", "renewTime")),
    )
    .map((lease) => textAt(lease, "spec", "holderIdentity"))
    .find((holder) => holder !== "");
