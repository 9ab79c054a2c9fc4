import { eligibleNodes, type ProgramNode, programNodes } from "../../read/placement";
import { eachProgramWorkload } from "../../read/programWorkloads";
import { releaseOf } from "../../read/releases";
import { type Program, programRule } from "../../engine/rule";
import { resourceType } from "../../../config/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { elementReaders, isRecord, valueAt } from "../../../config/values";
import { someContainer, type Workload } from "../../read/workloads";

function takesPort({ podSpec }: Workload, hostPort: number): boolean {
  return someContainer(podSpec, (container) =>
    elementReaders(valueAt(container, "ports")).some(
      (read) => valueAt(read(), "hostPort") === hostPort,
    ),
  );
}

/** VPS nodes with a name server. */
function nameServerNodes(program: Program, port: number): ReadonlySet<string> | undefined {
  const found = new Set<string>();
  const servers: string[] = [];
  eachProgramWorkload(program, (workload, nodes) => {
    if (!takesPort(workload, port)) return;
    servers.push(workload.subject);
    const onVps = eligibleNodes(workload.podSpec, nodes).filter(({ site }) => site === "vps");
    const own = workload.kind === "DaemonSet" ? onVps : onVps.slice(0, workload.replicas());
    for (const { name } of own) found.add(name);
  });
  return servers.length > 0 ? found : undefined;
}

/** Number of VPS nodes on which the Gateway listens; undefined without a Gateway. */
function gatewayNodes({ inputs }: Program, nodes: readonly ProgramNode[]): number | undefined {
  for (const resource of inputs) {
    const release = releaseOf(resource);
    if (release?.chartName !== "cilium") continue;
    if (release.value("gatewayAPI.enabled") !== true) continue;
    const nodeSelector = release.value("gatewayAPI.hostNetwork.nodes.matchLabels");
    const podSpec = isRecord(nodeSelector) ? { nodeSelector } : {};
    return eligibleNodes(podSpec, nodes).filter(({ site }) => site === "vps").length;
  }
  return undefined;
}

/** Resolvers keep the address of a lost VPS in their caches, so the other VPS must already serve. */
export const losingOneVpsKeepsServices = programRule(
  {
    name: "losing-one-vps-keeps-services",
    description: "The API, the Gateway and DNS keep working without any one VPS.",
    severity: "critical",
    remediationSteps: "use two VPS nodes, with a name server and the Gateway on each.",
    thresholds: {
      dnsPort: {
        type: "integer",
        minimum: 1,
        maximum: 65_535,
        default: 53,
        description: "Port of their node by which name servers are known.",
      },
    },
  },
  (program, { dnsPort }, report) => {
    if (!program.inputs.some(({ type }) => type === resourceType.talosNode)) return;
    const nodes = programNodes(program.inputs);
    const check = (subject: string, count: number | undefined): void => {
      if (count === undefined || count >= 2) return;
      report({ subject, actual: `runs on ${count} VPS`, expected: "2 or more" });
    };
    collectUnknowns([
      () => {
        check("cluster", nodes.filter(({ site }) => site === "vps").length);
      },
      () => {
        check("gateway", gatewayNodes(program, nodes));
      },
      () => {
        check("authoritative DNS", nameServerNodes(program, dnsPort)?.size);
      },
    ]);
  },
);
