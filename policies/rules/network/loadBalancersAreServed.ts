import { eachObject } from "../../read/kubernetesObjects";
import { releaseOf } from "../../read/releases";
import { programRule } from "../../engine/rule";
import { known, collectUnknowns } from "../../engine/unknown";
import { isRecord, valueAt } from "../../../config/values";

const controllers =
  /^(?:hcloud-cloud-controller-manager|metallb|kube-vip(?:-cloud-provider)?|tailscale-operator)$/;

/** Paths below a value at which a Service gets the type LoadBalancer. */
function loadBalancerKeys(value: unknown, path: readonly string[] = []): readonly string[] {
  if (!isRecord(value)) return [];
  return Object.keys(value).flatMap((key) => {
    // An unknown value is an output of a resource, not a Service type.
    const child = known(() => value[key])?.value;
    const at = [...path, key];
    const isType = /^(?:type|serviceType)$/.test(key) && child === "LoadBalancer";
    return isType ? [at.join(".")] : loadBalancerKeys(child, at);
  });
}

/** Without a controller, the Service never gets an address, and `pulumi up` waits for it until it fails. */
export const loadBalancersAreServed = programRule(
  {
    name: "load-balancers-are-served",
    description: "A Service of type LoadBalancer has a controller that gives it an address.",
    severity: "high",
    remediationSteps:
      "use the type ClusterIP, and publish the service with an HTTPRoute on the shared Gateway.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    let isServed = false;
    const found: Parameters<typeof report>[0][] = [];
    const expected = "ClusterIP";
    collectUnknowns([
      ...inputs.map((resource) => () => {
        const release = releaseOf(resource);
        const { urn } = resource;
        if (release !== undefined) {
          if (controllers.test(release.chartName)) isServed = true;
          for (const key of loadBalancerKeys(release.value(""))) {
            const actual = `values.${key} is LoadBalancer, and nothing serves load balancers here`;
            found.push({ subject: release.subject, actual, expected, urn });
          }
          return;
        }
        eachObject(resource, (one) => {
          if (one.kind === "CiliumLoadBalancerIPPool") isServed = true;
          if (one.kind !== "Service") return;
          if (valueAt(one.object, "spec", "type") !== "LoadBalancer") return;
          const actual = "spec.type is LoadBalancer, and nothing serves load balancers here";
          found.push({ subject: one.subject, actual, expected, urn });
        });
      }),
      () => {
        if (!isServed) found.forEach(report);
      },
    ]);
  },
);
