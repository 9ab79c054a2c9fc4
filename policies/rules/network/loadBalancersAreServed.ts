import { resourceType } from "../../../base/pulumi/resourceTypes";
import { closedTargetPorts } from "../../read/closedTargetPorts";
import { eachObject } from "../../read/kubernetesObjects";
import { loadBalancerPaths } from "../../read/loadBalancerServices";
import { releaseOf } from "../../read/releases";
import { type Finding, type Program, programRule, type Report } from "../../engine/rule";
import { checkEach, collectUnknowns } from "../../engine/unknown";
import { valueAt } from "../../../base/values";

const controllers =
  /^(?:hcloud-cloud-controller-manager|metallb|kube-vip(?:-cloud-provider)?|tailscale-operator)$/;

/** The namespace to which a pool of Cilium is limited, as that of `gateway.address` is. */
const namespaceOfPool = (pool: unknown): unknown =>
  valueAt(pool, "spec", "serviceSelector", "matchLabels", "io.kubernetes.service.namespace");

/** A load balancer whose targets are behind a closed port costs money, and serves nothing. */
function checkTargetPorts(program: Program, report: Report): void {
  const services = program.resources.filter(
    ({ type }) => type === resourceType.loadBalancerService,
  );
  checkEach(services, (service) => {
    for (const { port, nodes } of closedTargetPorts(service, program)) {
      report({
        subject: `load balancer service '${service.name}' port ${port}/tcp`,
        actual: `is closed in the firewall of ${nodes.toSorted().join(", ")}`,
        expected: "an open port",
        fix: `remove the load balancer, and publish the service with \`publicRoute\`. Or list ${port}/tcp beside 80/tcp and 443/tcp in \`hybrid:network.publishedPorts\`, which opens it to everyone.`,
        offersExemption: true,
        urn: service.urn,
      });
    }
  });
}

/** Without a controller, the Service never gets an address, and `pulumi up` waits for it until it fails. */
export const loadBalancersAreServed = programRule(
  {
    name: "load-balancers-are-served",
    description:
      "A Service of type LoadBalancer has a controller that gives it an address. The firewall opens the ports to which a load balancer forwards.",
    severity: "high",
    noAdmissionPolicy: "It needs another object: the address pool.",
    remediationSteps:
      "use the type ClusterIP, and publish the service with an HTTPRoute on the shared Gateway.",
    thresholds: {},
  },
  (program, _settings, report) => {
    const { inputs } = program;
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
      () => {
        checkTargetPorts(program, report);
      },
    ]);
  },
);
