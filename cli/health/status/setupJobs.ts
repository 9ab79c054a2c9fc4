import { vaultNamespace } from "../../../components/vault/names";
import type { Job } from "../../../base/kubernetes/kinds/builtIn";
import {
  annotationOf,
  conditionOf,
  createdAt,
  hasCondition,
  nameOf,
} from "../../stack/cluster/objects";
import { jobCause } from "./applications";
import { limited, recreate, type StatusContext } from "./context";
import type { ObjectStatus, Problem } from "./report";

/** The Job of the login repeats its steps without end, so only its age shows a failure. */
function problemOf(context: StatusContext, job: Job): Problem {
  const [name, kubectl] = [nameOf(job), `kubectl -n ${vaultNamespace}`];
  const common = { kind: "job", state: "degraded", namespace: vaultNamespace } as const;
  if (hasCondition(job, "Failed")) {
    const detail = conditionOf(job, "Failed")?.message;
    const next = `${kubectl} delete job ${name} && ${recreate(context)}`;
    return { ...common, cause: "it has failed to configure Vault", detail, next };
  }
  const wait: Problem = {
    cause: "it has not configured Vault yet",
    next: `see what it waits for: ${kubectl} logs job/${name} --tail=20`,
    ...jobCause(context, job),
    ...common,
    state: "pending",
  };
  return limited(context.cluster, wait, createdAt(job), "degraded");
}

/** The unfinished Jobs that configure Vault after a deployment has ended. */
export const judgeSetupJobs = (context: StatusContext): readonly ObjectStatus[] =>
  context.cluster
    .in(vaultNamespace, "jobs")
    .filter((job) => annotationOf(job, "pulumi.com/skipAwait") === "true")
    .filter((job) => !hasCondition(job, "Complete"))
    .map((job) => {
      const problem = problemOf(context, job);
      const name = `Job ${vaultNamespace}/${nameOf(job)}`;
      return { name, source: "cluster", state: problem.state, problems: [problem] };
    });
