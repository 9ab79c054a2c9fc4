import { imageNameOf } from "../../../platform/apps/images/imageName";
import { imageVersion } from "../../../platform/apps/images/version";
import { annotationOf, labelOf } from "../../stack/cluster/objects";
import { componentProblems } from "./components";
import { etcdProblems, kubernetesRow } from "./components/etcd";
import { deployOr, recreate, type StatusContext } from "./context";
import { routeProblems, urlsOf, visitProblems } from "./hostnames";
import { storageProblems } from "./needs";
import { type Expected, type Part, platformParts } from "./platformParts";
import type { Problem, ServiceStatus } from "./report";
import { healthOf, imageOf, templateOf, type Workload } from "./workloads";

const isOfRelease = (workload: Workload, release: string | undefined): boolean =>
  [
    annotationOf(workload.object, "meta.helm.sh/release-name"),
    labelOf(workload.object, "app.kubernetes.io/instance"),
    labelOf(templateOf(workload), "app.kubernetes.io/instance"),
  ].includes(release ?? "?");

/** Finds each expected workload by its name, or else among the others of its release. It takes them out of `rest`. */
function match(expected: readonly Expected[], rest: Set<Workload>): Map<Expected, Workload> {
  const found = new Map<Expected, Workload>();
  const rules = [
    ({ name }: Expected, workload: Workload): boolean => workload.name === name,
    ({ release }: Expected, workload: Workload): boolean => isOfRelease(workload, release),
  ];
  for (const rule of rules) {
    for (const wanted of expected) {
      if (found.has(wanted)) continue;
      const workload = [...rest]
        .filter(({ kind, namespace }) => kind === wanted.kind && namespace === wanted.namespace)
        .find((candidate) => rule(wanted, candidate));
      if (workload === undefined) continue;
      found.set(wanted, workload);
      rest.delete(workload);
    }
  }
  return found;
}

function differences(
  context: StatusContext,
  { kind, namespace, name, release, replicas = 1 }: Expected,
  workload: Workload | undefined,
): readonly Problem[] {
  if (workload === undefined) {
    if (kind === "Cluster" && context.cluster.unread.databases !== undefined) return [];
    const cause = `the cluster lacks the ${kind} ${namespace}/${name}`;
    // A refresh reads a release, but not its objects.
    const helm = `helm -n ${namespace}`;
    const reapply = `${helm} rollback ${release} <the last revision of '${helm} history ${release}'>`;
    const next = release === undefined ? recreate(context) : deployOr(context, reapply);
    return [{ kind: "missing", state: "missing", cause, next }];
  }
  if (workload.wanted > 0 || replicas === 0 || kind === "DaemonSet") return [];
  const scale = `kubectl -n ${namespace} scale ${kind.toLowerCase()} ${workload.name} --replicas=${replicas}`;
  const cause = `${kind} ${workload.name} is scaled down to 0 pods`;
  return [{ kind: "scaled", state: "down", cause, next: deployOr(context, scale) }];
}

/** With the name of the program, unless the part has it. */
function versionOfPart({ name }: Part, image: string): string {
  if (image === "") return "";
  const program = imageNameOf(image).repository.replace(/.*\//, "");
  return `${program.includes(name) || name.includes(program) ? "" : `${program} `}${imageVersion(image)}`;
}

/**
 * Judges the parts that have pods or a problem.
 *
 * @param rest the workloads of all namespaces without an entry. It takes out those of the platform
 */
export function judgePlatform(
  context: StatusContext,
  rest: Set<Workload>,
): readonly ServiceStatus[] {
  const parts = platformParts(context.settings);
  const matched = parts.map(({ expected }) => match(expected, rest));
  return parts.flatMap((part, index): readonly ServiceStatus[] => {
    const { name, namespaces, expected, hostnames } = part;
    const found = matched[index];
    const others = [...rest].filter(
      ({ namespace }) => namespaces.includes(namespace) && !context.cluster.isOfTenant(namespace),
    );
    for (const workload of others) rest.delete(workload);
    const workloads = [...expected.flatMap((wanted) => found?.get(wanted) ?? []), ...others];
    const names = [...new Set(hostnames.map(({ hostname }) => hostname))];
    const problems = [
      ...(name === kubernetesRow ? etcdProblems(context) : []),
      ...expected.flatMap((wanted) => differences(context, wanted, found?.get(wanted))),
      ...hostnames.flatMap(({ hostname, namespace }) =>
        namespace === undefined ? [] : routeProblems(context, namespace, [hostname]),
      ),
      ...visitProblems(
        context,
        hostnames.flatMap(({ namespace }) => namespace ?? []),
        names,
      ),
      ...[...new Set(workloads.map(({ namespace }) => namespace))].flatMap((namespace) =>
        storageProblems(context, namespace),
      ),
    ];
    if (workloads.length === 0 && problems.length === 0) return [];
    const main =
      workloads.find((workload) => workload.name.startsWith("kube-apiserver")) ?? workloads[0];
    const version = versionOfPart(part, main ? imageOf(context.cluster, main) : "");
    const health = healthOf(context, workloads, problems, "ready", (workload) =>
      componentProblems(context, name, workload),
    );
    return [{ name, source: "stack", version, urls: urlsOf(names), ...health }];
  });
}
