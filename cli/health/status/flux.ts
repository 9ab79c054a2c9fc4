import { textAt, valueAt } from "../../../config/json";
import { conditionOf, nameOf, namespaceOf, qualifiedName } from "../../stack/cluster/objects";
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
      if (textAt(ready, "status") !== "False" || valueAt(object, "spec", "suspend") === true)
        return [];
      const waits = ["DependencyNotReady", "Progressing"].includes(textAt(ready, "reason"));
      const namespace = namespaceOf(object);
      const group = textAt(object, "apiVersion").replace(/\/.*/, "");
      const problem: Problem = {
        kind: "flux",
        state: waits ? "pending" : "down",
        cause: waits ? "it waits for another object" : failure,
        detail: textAt(ready, "message"),
        namespace,
        next: `kubectl -n ${namespace} describe ${kind.toLowerCase()}.${group} ${nameOf(object)}`,
      };
      const source = cluster.isOfTenant(namespace) ? "tenant" : "cluster";
      const name = `${kind} ${qualifiedName(object)}`;
      return [{ name, source, state: problem.state, problems: [problem] }];
    }),
  );
