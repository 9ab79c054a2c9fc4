import { eachObject } from "../../read/kubernetesObjects";
import { loadBalancerPaths } from "../../read/loadBalancerServices";
import { releaseOf } from "../../read/releases";
import { type Finding, programRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { valueAt } from "../../../config/base/values";

const controllers =
  /^(?:hcloud-cloud-controller-manager|metallb|kube-vip(?:-cloud-provider)?|tailscale-operator)$/;

/** The namespace to which a pool of Cilium is limited, as that of `gateway.address` is. */
const namespaceOfPool = (pool: unknown): unknown =>
  valueAt(pool, "spec", "serviceSelector", "matchLabels", "io.kubernetes.service.namespace");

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
    /** Namespaces whose Services get an address; undefined stands for all. */
    const served = new Set<unknown>();
    const found: (Finding & { readonly namespace: () => string | undefined })[] = [];
    const expected = "ClusterIP";
    collectUnknowns([
      ...inputs.map((resource) => () => {
        const release = releaseOf(resource);
        const { urn } = resource;
        if (release !== undefined) {
          if (controllers.test(release.chartName)) served.add(undefined);
          for (const path of loadBalancerPaths(release.value(""))) {
            const actual = `values.${path.join(".")} is LoadBalancer, and nothing serves load balancers here`;
            found.push({
              subject: release.subject,
              actual,
              expected,
              urn,
              namespace: release.namespace,
            });
          }
          return;
        }
        eachObject(resource, (manifest) => {
          if (manifest.kind === "CiliumLoadBalancerIPPool")
            served.add(namespaceOfPool(manifest.object));
          if (manifest.kind !== "Service") return;
          if (valueAt(manifest.object, "spec", "type") !== "LoadBalancer") return;
          const actual = "spec.type is LoadBalancer, and nothing serves load balancers here";
          found.push({
            subject: manifest.subject,
            actual,
            expected,
            urn,
            namespace: () => manifest.namespace,
          });
        });
      }),
      () => {
        if (served.has(undefined)) return;
        for (const { namespace, ...finding } of found) {
          if (served.size === 0 || !served.has(namespace())) report(finding);
        }
      },
    ]);
  },
);
