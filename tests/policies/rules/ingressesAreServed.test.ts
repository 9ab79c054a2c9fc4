import { ingressesAreServed } from "../../../policies/rules/network/ingressesAreServed";
import { unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { manifest, release } from "../subjects";

const ingress = manifest("networking.k8s.io/v1:Ingress", "web", { spec: {} }, "apps");
const chart = (enabled: unknown) => release("nextcloud", { ingress: { enabled } });

describeRule(ingressesAreServed, {
  accepts: [
    { of: "a chart whose Ingress is off", resources: [chart(false)] },
    {
      of: "Knative's kind of the same name",
      resources: [manifest("networking.internal.knative.dev/v1alpha1:Ingress", "web", {}, "apps")],
    },
    { of: "the chart of a controller", resources: [ingress, chart(true), release("traefik")] },
    {
      of: "Cilium's controller",
      resources: [ingress, release("cilium", { ingressController: { enabled: true } })],
    },
    {
      of: "an IngressClass",
      resources: [ingress, manifest("networking.k8s.io/v1:IngressClass", "own", {})],
    },
  ],
  reports: [
    {
      of: "an Ingress beside Cilium's Gateway",
      resources: [ingress, release("cilium", { gatewayAPI: { enabled: true } })],
      findings: ["Ingress 'apps/web': no ingress controller is installed, expected an HTTPRoute"],
    },
    {
      of: "the Ingress of a chart",
      resources: [chart(true)],
      findings: [
        "release 'nextcloud': values.ingress.enabled is true, and no ingress controller is installed, expected an HTTPRoute",
      ],
    },
  ],
  leavesUnchecked: [{ of: "an unknown switch", resources: [chart(unknown)] }],
});
