import { chartsByName } from "../../catalog";
import { repositoryOf } from "../read/images";
import { eligibleNodes, nodeList } from "../read/placement";
import { provisionerPlaces } from "../read/programClaims";
import { eachProgramWorkload } from "../read/programWorkloads";
import type { Program, Report } from "./rule";
import { eachObject, type KubernetesObject } from "../read/kubernetesObjects";
import { elementReaders, isRecord, toText, valueAt } from "../../config/base/values";
import { someContainer, type Workload } from "../read/workloads";

/** Whether a workload is an authoritative name server. */
export const isNameServer = ({ podSpec }: Workload): boolean =>
  someContainer(podSpec, (container) =>
    /(?:^|\/)pdns-auth/.test(repositoryOf(toText(valueAt(container, "image")))),
  );

const hasPort = (owner: unknown, key: string, port: number): boolean =>
  elementReaders(valueAt(owner, "ports")).some((read) => valueAt(read(), key) === port);

/** Returns a test of whether a workload serves a port of its node: as a host port, or by a Service with `externalIPs`. */
export function takesPort({ inputs }: Program, port: number): (workload: Workload) => boolean {
  const services: KubernetesObject[] = [];
  for (const resource of inputs) {
    eachObject(resource, (one) => {
      if (one.kind !== "Service") return;
      const spec = valueAt(one.object, "spec");
      if (hasPort(spec, "port", port) && valueAt(spec, "externalIPs") !== undefined)
        services.push(one);
    });
  }
  const selects = (service: KubernetesObject, workload: Workload): boolean => {
    const selector = valueAt(service.object, "spec", "selector");
    return (
      isRecord(selector) &&
      Object.entries(selector).every(
        ([key, value]) => valueAt(workload.podMetadata, "labels", key) === value,
      ) &&
      service.namespace === workload.namespace()
    );
  };
  return (workload) =>
    services.some((service) => selects(service, workload)) ||
    someContainer(workload.podSpec, (container) => hasPort(container, "hostPort", port));
}

/** Whether a workload is in one of the namespaces. Without any, its namespace may be unknown. */
export const isInNamespace = (workload: Workload, namespaces: readonly string[]): boolean =>
  namespaces.length > 0 && namespaces.includes(workload.namespace());

/** Whether a workload is part of the storage driver of a site. */
export const isDriverOf = ({ chart = "" }: Workload, site: "vps" | "home"): boolean =>
  provisionerPlaces[chartsByName.get(chart)?.storageClasses?.provisioner ?? ""] === site;

/**
 * Reports workloads that belong to a site and may run elsewhere.
 *
 * @param siteOf the site of a workload; undefined for one that the rule does not place
 */
export function checkSite(
  program: Program,
  siteOf: (workload: Workload) => string | undefined,
  report: Report,
): void {
  eachProgramWorkload(program, (workload, nodes, urn) => {
    const { subject, chart, isPlaceable, podSpec, keyOf } = workload;
    const site = siteOf(workload);
    if (site === undefined || (!isPlaceable && chart === undefined)) return;
    const elsewhere = eligibleNodes(isPlaceable ? podSpec : undefined, nodes).filter(
      (node) => node.site !== site,
    );
    if (elsewhere.length === 0) return;
    report({
      subject,
      actual: `may run on ${nodeList(elsewhere)}`,
      expected: `site ${site} only`,
      fix: `set ${keyOf("nodeSelector")} {"hybrid.cluster/site": "${site}"}.`,
      urn,
    });
  });
}
