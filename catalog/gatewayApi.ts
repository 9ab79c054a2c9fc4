import type { InstalledChart } from "./chart";

/** Version that Cilium 1.20 requires. With older CRDs, it accepts no Gateway. */
// renovate: datasource=go depName=sigs.k8s.io/gateway-api
export const gatewayApiVersion = "1.6.1";

/** The CRDs of the Gateway API, as a chart in a directory. */
export const gatewayApi = (directory: string): InstalledChart => ({
  name: "gateway-api-crds",
  source: `v${gatewayApiVersion}, github.com/kubernetes-sigs/gateway-api`,
  nextVersion: {
    needs:
      "A Cilium that supports it, and the same version in tools/go/gateway-api. A downgrade is rejected.",
  },
  release: "gateway-api-crds",
  namespace: "kube-system",
  chart: directory,
  version: gatewayApiVersion,
  timeoutSeconds: 300,
  atomic: false,
  workloads: [],
});
