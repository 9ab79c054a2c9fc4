import { flavors } from "../../../../components/vault/flavors";
import type { StatusContext } from "../context";
import type { Problem } from "../report";
import { type Workload, workloadProblems } from "../workloads";
import { galeraProblems, isGalera } from "./galera";
import { withDnsImpact } from "./nameServers";
import { vaultProblems } from "./vault";

function isVault({ settings }: StatusContext, { kind, namespace, name }: Workload): boolean {
  const { chart } = flavors[settings.vault.flavor];
  return kind === "StatefulSet" && namespace === chart.namespace && name === chart.release;
}

function quorumProblems(context: StatusContext, workload: Workload): readonly Problem[] {
  if (isGalera(workload)) return galeraProblems(context, workload);
  return isVault(context, workload) ? vaultProblems(context, workload) : [];
}

/** The problems of a workload of the platform. Our own components have their own names, impacts and runbooks. */
export function componentProblems(
  context: StatusContext,
  part: string,
  workload: Workload,
): readonly Problem[] {
  const own = quorumProblems(context, workload);
  if (own.length > 0) return own;
  const general = workloadProblems(context, workload);
  if (part !== "dns" || isGalera(workload)) return general;
  return general.map((problem) => withDnsImpact(context, workload, problem));
}
