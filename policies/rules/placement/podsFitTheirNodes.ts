import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { toStrings, valueAt } from "../../../config/base/values";
import { contentRule } from "../../engine/contentRule";
import type { Program } from "../../engine/rule";
import { collectUnknowns, known } from "../../engine/unknown";
import { isOfHybrid } from "../../read/ancestry";
import { listAt } from "../../read/lists";
import { nodeList, required } from "../../read/placement";
import { blockingConstraints } from "../../read/podConstraints";
import {
  containersOf,
  hasOtherScheduler,
  type PodGroup,
  podGroup,
  runtimeClassOf,
} from "../../read/podGroups";
import { antiAffinityTerms, isKeptApart } from "../../read/podSelectors";
import { mountedClaims } from "../../read/programClaims";
import { eachWorkload } from "../../read/workloads";

/** The fields of a pod that the scheduler reads, and no rule. */
function unreadFields(
  { workload, nodes }: PodGroup,
  { inputs }: Program,
  isOurJob: boolean,
): readonly string[] {
  const { podSpec, placement, keyOf } = workload;
  const at = (...path: readonly string[]): unknown => valueAt(podSpec, ...path);
  const runtime = runtimeClassOf(workload, inputs);
  return Object.entries({
    schedulerName: hasOtherScheduler(workload),
    schedulingGates: listAt(podSpec, "schedulingGates").length,
    schedulingGroup: at("schedulingGroup"),
    resourceClaims: listAt(podSpec, "resourceClaims").length,
    runtimeClassName:
      runtime && nodes.length > 0 ? valueAt(runtime, "overhead") : at("runtimeClassName"),
    topologySpreadConstraints: [at("topologySpreadConstraints") ?? []]
      .flat()
      .some((one) => one !== "" && valueAt(one, "whenUnsatisfiable") !== "ScheduleAnyway"),
    // A template of a chart.
    affinity: typeof at("affinity") === "string" && at("affinity"),
    "affinity.podAffinity":
      !isOurJob && listAt(podSpec, "affinity", "podAffinity", required).length,
    "affinity.podAntiAffinity":
      placement === "members" && antiAffinityTerms(workload).length > 0 && !isKeptApart(workload),
    "volumes[].iscsi": listAt(podSpec, "volumes").some((one) => valueAt(one, "iscsi")),
    // The kubelet must declare these two features.
    hostUsers: at("hostUsers") === false && at("hostNetwork"),
    "containers[].restartPolicyRules": containersOf(podSpec).some((one) =>
      valueAt(one, "restartPolicyRules"),
    ),
  }).flatMap(([field, isSet]) => (isSet ? [keyOf(field)] : []));
}

/** Claims for one node that several pods mount. The first pod chooses that node for all. */
function sharedClaims(
  { workload }: PodGroup,
  all: readonly PodGroup[],
  { inputs }: Program,
): readonly string[] {
  const isShared = (spec: unknown, name: string): boolean =>
    !toStrings(valueAt(spec, "accessModes")).some((mode) => mode.endsWith("Many")) &&
    all.some(
      ({ workload: other, count }) =>
        count > Number(other === workload) &&
        known(other.namespace)?.value === known(workload.namespace)?.value &&
        mountedClaims(other, []).some((one) => one.name === name),
    );
  return mountedClaims(workload, inputs).flatMap(({ spec, name }) =>
    isShared(spec, name) ? [name] : [],
  );
}

/** Advisory, because sizes are estimates, and the order in which pods start is unknown. */
export const podsFitTheirNodes = contentRule(
  {
    name: "pods-fit-their-nodes",
    description:
      "Requests, host ports and anti-affinity leave a node for every pod. Lists the fields that no rule checks.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps: "lower the requests or the replicas, or allow more or larger nodes.",
    thresholds: {},
  },
  (program, _settings, report) => {
    const { inputs } = program;
    if (!inputs.some(({ type }) => type === resourceType.talosNode)) return;
    const all: PodGroup[] = [];
    const checks: (() => void)[] = [];
    const check = (own: PodGroup, urn: string, isOurs: boolean): void => {
      const { subject, kind } = own.workload;
      const sets = kind === "DaemonSet" ? own.nodes.map((node) => [node]) : [own.nodes];
      // The checks of the stack file compare our pods with each other.
      const blocked = (unknownLimit: number): readonly string[] =>
        (own.count === 0 ? [] : sets).flatMap((nodes) => {
          const names = blockingConstraints(own, nodes, isOurs ? [own] : all, unknownLimit);
          return names.length === 0 ? [] : [`${names.join(" and ")} on ${nodeList(nodes)}`];
        });
      const [reason] = blocked(Infinity);
      if (reason !== undefined) {
        const actual = `can stay pending because of ${reason}`;
        report({ subject, actual, expected: "room for each pod", urn });
      }
      const claims =
        isOurs || own.count === 0
          ? []
          : [...own.unplacedClaims, ...sharedClaims(own, all, program)];
      const unread = [
        ...unreadFields(own, program, isOurs && kind.endsWith("Job")),
        ...new Set(claims.map((name) => `the node of claim '${name}'`)),
        ...(isOurs || reason !== undefined ? [] : blocked(0).slice(0, 1)),
      ];
      if (unread.length === 0) return;
      const actual = `is unchecked, because no rule can judge ${unread.join("; ")}`;
      const fix = "check with `kubectl get pods` that its pods get a node.";
      report({ subject, actual, expected: "a known placement", fix, urn });
    };
    const reads = inputs.map((resource) => () => {
      eachWorkload(resource, (workload) => {
        const isOurs = isOfHybrid(resource);
        const group = podGroup(workload, inputs, !isOurs);
        // Our jobs free their node again.
        if (!isOurs || !workload.kind.endsWith("Job")) all.push(group);
        checks.push(check.bind(undefined, group, resource.urn, isOurs));
      });
    });
    // Each check needs all groups, so it follows the reads.
    collectUnknowns([...reads, collectUnknowns.bind(undefined, checks)]);
  },
);
