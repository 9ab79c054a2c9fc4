import { gatewayNamespace } from "../../../components/platform/gateway";

/**
 * Repeats failed and pending orders at once. A restart of cert-manager would keep the wait after a failure. It creates
 * the objects again from the Gateway, and issued certificates stay in their Secrets.
 */
export const repeatOrders = `kubectl --namespace ${gatewayNamespace} delete certificates --all`;
