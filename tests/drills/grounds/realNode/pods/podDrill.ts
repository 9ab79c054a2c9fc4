import { numberAt, objectsAt, textAt } from "../../../../../base/json";
import type { Drill, DrillContext } from "../../../harness/drill";
import { isReady } from "../../../../../lab/kubernetes/apiObject";
import type { Image } from "../images";
import type { RealNodeStage } from "../stage";

export interface PodDrill extends Drill<RealNodeStage> {
  readonly images: readonly Image[];
}

export type Context = DrillContext<RealNodeStage>;

/** For each pod of a namespace, except those of complete Jobs: `ready`, the reason why a container waits, or its phase. */
export async function statesOf({ stage }: Context, namespace: string): Promise<readonly string[]> {
  const filter = { namespace, fieldSelector: "status.phase!=Succeeded" };
  return (await stage.client.list("v1", "Pod", filter)).map((pod) => {
    if (textAt(pod, "metadata", "deletionTimestamp") !== "") return "Terminating";
    const [status] = objectsAt(pod, "status", "containerStatuses");
    const reason = textAt(status, "state", "waiting", "reason");
    return isReady(pod) ? "ready" : reason || textAt(pod, "status", "phase");
  });
}

/** Waits until a namespace has exactly so many pods, and all are ready. */
export const becomesReady = (context: Context, namespace: string, count = 1): Promise<void> =>
  context.eventually(
    `pods of ${namespace}`,
    Array.from({ length: count }, () => "ready"),
    () => statesOf(context, namespace),
  );

export const restartsIn = async ({ stage }: Context, namespace: string): Promise<number> =>
  (await stage.pods(namespace))
    .flatMap((pod) => objectsAt(pod, "status", "containerStatuses"))
    .reduce((sum, status) => sum + numberAt(status, "restartCount"), 0);

/** The last lines that each restarted container wrote before its restart. */
export const crashesIn = async (
  { stage }: Context,
  namespace: string,
): Promise<readonly string[]> =>
  Promise.all(
    (await stage.pods(namespace)).flatMap((pod) =>
      objectsAt(pod, "status", "containerStatuses")
        .filter((status) => numberAt(status, "restartCount") > 0)
        .map(async (status) => {
          const name = textAt(pod, "metadata", "name");
          const target = ["-n", namespace, name, "-c", textAt(status, "name")];
          return `${name}: ${await stage.kubectl("logs", ...target, "--previous", "--tail=3")}`;
        }),
    ),
  );

/** A shell in a container. It returns both outputs of a script, also of one that fails. */
export const shellOf =
  ({ stage }: Context, namespace: string, workload: string, container?: string) =>
  async (script: string): Promise<string> => {
    const target = ["-n", namespace, workload, ...(container ? ["-c", container] : [])];
    const command = ["sh", "-c", `{ ${script}\n} 2>&1 || true`];
    return (await stage.kubectl("exec", ...target, "--", ...command)).trim();
  };

/** The cluster address of a Service. */
export const addressOf = ({ stage }: Context, namespace: string, name = namespace) =>
  stage.kubectl("get", "service", "-n", namespace, name, "-o=jsonpath={.spec.clusterIP}");

/** `Complete` or `Failed` for the first Job of a namespace that has ended; empty before. */
export const outcomeOfJob = async ({ stage }: Context, namespace: string): Promise<string> =>
  (await stage.client.list("batch/v1", "Job", { namespace }))
    .flatMap((job) => objectsAt(job, "status", "conditions"))
    .map((condition) => textAt(condition, "type"))
    .find((type) => type === "Complete" || type === "Failed") ?? "";
