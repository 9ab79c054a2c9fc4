import { repositoryOf } from "../read/images";
import { eligibleNodes, nodeList } from "../read/placement";
import { eachProgramWorkload } from "../read/programWorkloads";
import type { Program, Report } from "./rule";
import { toText, valueAt } from "../../config/values";
import { someContainer, type Workload } from "../read/workloads";

/** Whether a workload is an authoritative name server. */
export const isNameServer = ({ podSpec }: Workload): boolean =>
  someContainer(podSpec, (container) =>
    /(?:^|\/)pdns-auth/.test(repositoryOf(toText(valueAt(container, "image")))),
  );

/**
 * Reports workloads that belong to a site and may run elsewhere.
 *
 * @param namespaces namespaces whose workloads belong to the site
 */
export function checkSite(
  program: Program,
  site: "vps" | "home",
  namespaces: readonly string[],
  report: Report,
): void {
  eachProgramWorkload(program, (workload, nodes, urn) => {
    const { subject, placement, chart, isPlaceable, podSpec, keyOf } = workload;
    const belongs =
      placement === undefined
        ? (site === "vps" && isNameServer(workload)) ||
          (namespaces.length > 0 && namespaces.includes(workload.namespace()))
        : placement === site;
    if (!belongs || (!isPlaceable && chart === undefined)) return;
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
