import { conditionOf, nameOf, namespaceOf, qualifiedName } from "../../stack/cluster/objects";
import { limited } from "./context";
import type { ObjectStatus, Problem } from "./report";
import type { Snapshot } from "./snapshot";

/** Sources first: their failure causes the others. */
const kinds = [
  ["gitRepositories", "GitRepository", "Flux cannot fetch it"],
  ["ociRepositories", "OCIRepository", "Flux cannot fetch it"],
  ["helmRepositories", "HelmRepository", "Flux cannot fetch it"],
  ["buckets", "Bucket", "Flux cannot fetch it"],
  ["helmCharts", "HelmChart", "Flux cannot fetch it"],
  ["kustomizations", "Kustomization", "Flux cannot apply it"],
  ["helmReleases", "HelmRelease", "Flux cannot install or upgrade it"],
] as const;

/** The objects of Flux that have failed, or wait for another one. A suspended object keeps an old status. */
export const judgeFlux = (cluster: Snapshot): readonly ObjectStatus[] =>
  kinds.flatMap(([list, kind, failure]) =>
    cluster.lists[list].flatMap((object): readonly ObjectStatus[] => {
      const ready = conditionOf(object, "Ready");
      if (!ready?.status || ready.status === "True" || object.spec?.suspend) return [];
      const isBusy = ready.status === "Unknown";
      const waits =
        isBusy || ready.reason === "DependencyNotReady" || ready.reason === "Progressing";
      const since = waits ? ready.lastTransitionTime : undefined;
      const wait = isBusy ? "Flux has not finished it" : "it waits for another object";
      const namespace = namespaceOf(object);
      const group = object.apiVersion?.split("/")[0] ?? "";
      const seen: Problem = {
        kind: "flux",
        state: waits ? "pending" : "down",
        cause: waits ? wait : failure,
        detail: ready.message,
        namespace,
        next: `kubectl -n ${namespace} describe ${kind.toLowerCase()}.${group} ${nameOf(object)}`,
      };
      const problem = limited(cluster, seen, since, "down");
      if (isBusy && !problem.isOverdue) return [];
      const source = cluster.isOfTenant(namespace) ? "tenant" : "cluster";
      const name = `${kind} ${qualifiedName(object)}`;
      return [{ name, source, state: problem.state, problems: [problem] }];
    }),
  );
