import { eachObject } from "../../read/kubernetesObjects";
import { type Release, releaseOf } from "../../read/releases";
import { type Finding, programRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";

/** Charts that install an ingress controller. Most have the word in their name. */
const controllers = /ingress|^(?:traefik|kong|contour|istiod|tailscale-operator)$/;

const isController = ({ chartName, value }: Release): boolean =>
  chartName === "cilium"
    ? value("ingressController.enabled") === true
    : controllers.test(chartName);

/** The Gateway ignores Ingresses. Advisory, because Flux or `kubectl` may have installed a controller. */
export const ingressesAreServed = programRule(
  {
    name: "ingresses-are-served",
    description: "An Ingress has a controller that serves it.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps:
      "remove the Ingress, and publish its Service with `publicRoute` (docs/pulumi/custom-code.md#a-helm-chart).",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    const found: Finding[] = [];
    const served = new Set<string>();
    const expected = "an HTTPRoute";
    collectUnknowns([
      ...inputs.map((resource) => () => {
        const { urn } = resource;
        const release = releaseOf(resource);
        if (release === undefined) {
          eachObject(resource, ({ group, kind, subject }) => {
            if (group !== "networking.k8s.io") return;
            if (kind === "IngressClass") served.add(urn);
            const actual = "no ingress controller is installed";
            if (kind === "Ingress") found.push({ subject, actual, expected, urn });
          });
        } else if (isController(release)) {
          served.add(urn);
        } else if (release.value("ingress.enabled") === true) {
          const actual = "values.ingress.enabled is true, and no ingress controller is installed";
          found.push({ subject: release.subject, actual, expected, urn });
        }
      }),
      () => {
        if (served.size === 0) for (const finding of found) report(finding);
      },
    ]);
  },
);
