import { charts } from "../../../catalog";
import type { Connection } from "../../../components/shared/kubernetes/connection";
import { containerStatuses } from "../../../components/shared/kubernetes/imagePulls";
import { objectsAt } from "../../../base/json";
import type { ContainerStatus, Event, Pod, Secret } from "../../../base/kubernetes/kinds/builtIn";
import type { Condition } from "../../../base/kubernetes/kinds/live";
import { nameOf, namespaceOf, qualifiedName, uidOf } from "../../stack/cluster/objects";
import { safeLogLine, safeMessage, secretForms, tellingLines } from "./podText";

export interface ClusterReader extends Pick<Connection, "ask" | "askText"> {
  /** The same without repetitions, for a request that a node answers. */
  readonly impatient?: ClusterReader;
  /** Without it, the clock of this machine counts. */
  readonly serverTime?: Connection["serverTime"];
  readonly lacksEtcd?: () => Promise<boolean>;
}

/** Why a pod is not ready. */
export interface PodProblem {
  readonly pod: Pod;
  /** Stays the same while the kubelet repeats its attempts. */
  readonly kind: string;
  readonly text: string;
  /** It can be a part of a normal start. */
  readonly mayPass?: true;
  readonly log?: { readonly container: string; readonly previous: string };
}

/** The state of a container, a condition or an event. */
type Explained = Pick<Condition, "reason" | "message">;

const reasonOf = (state: Explained | undefined): string =>
  [state?.reason, state?.message].filter(Boolean).join(": ");

/** Whether the reason for which a container waits names no fault of its own. */
export const isOrdinaryWait = (reason: string): boolean =>
  ["", "ContainerCreating", "PodInitializing", "CrashLoopBackOff"].includes(reason);

function containerProblem(status: ContainerStatus): Omit<PodProblem, "pod"> | undefined {
  const container = status.name ?? "";
  const { waiting, terminated: ended } = status.state ?? {};
  const reason = waiting?.reason ?? "";
  if (status.ready) return undefined;
  if (!isOrdinaryWait(reason)) {
    const kind = reason.replace("ImagePullBackOff", "ErrImagePull");
    return { kind, text: `container ${container}: ${reasonOf(waiting)}` };
  }
  const end = ended ?? status.lastState?.terminated;
  if (end) {
    // The message of a termination can be a part of the log.
    const how = `exit code ${end.exitCode ?? 0} (${end.reason ?? ""})`;
    const text = `container ${container}: ${reason || "ended"}, ${how}`;
    return { kind: how, text, log: { container, previous: String(ended === undefined) } };
  }
  if (waiting) return undefined;
  const text = `container ${container}: runs, but is not ready`;
  return { kind: "running", text, mayPass: true, log: { container, previous: "false" } };
}

/** @param pod one that is not ready */
export function problemOf(pod: Pod): PodProblem {
  const problems = containerStatuses(pod).flatMap((status) => containerProblem(status) ?? []);
  const problem = problems.find(({ mayPass }) => !mayPass) ?? problems[0];
  if (problem !== undefined) return { pod, ...problem };
  const unscheduled = pod.status?.conditions?.find(
    ({ type, status }) => type === "PodScheduled" && status === "False",
  );
  const text = reasonOf(unscheduled) || "its containers have not started";
  return { pod, kind: unscheduled ? "unscheduled" : "starting", text, mayPass: true };
}

/** @param scope such as `/namespaces/wiki`; empty for the whole cluster */
export async function listSecrets(
  api: ClusterReader,
  scope = "",
): Promise<readonly Secret[] | undefined> {
  const query = { fieldSelector: "type!=helm.sh/release.v1" };
  const path = `/api/v1${scope}/secrets`;
  const list = await api.ask({ method: "GET", path, query }).catch(() => undefined);
  return list === undefined ? undefined : objectsAt(list, "items");
}

/** @returns undefined if the Secrets cannot be read */
export async function secretsIn(
  api: ClusterReader,
  namespace: string,
): Promise<readonly string[] | undefined> {
  const secrets = await listSecrets(api, `/namespaces/${namespace}`);
  return secrets && secretForms(secrets);
}

/** Such as a volume that cannot be mounted, which no status shows. */
async function lastWarning(api: ClusterReader, pod: Pod): Promise<string> {
  const path = `/api/v1/namespaces/${namespaceOf(pod)}/events`;
  const fieldSelector = `type=Warning,involvedObject.uid=${uidOf(pod)}`;
  const list = await api.ask({ method: "GET", path, query: { fieldSelector } }).catch(() => null);
  const warnings: readonly Event[] = objectsAt(list, "items");
  return reasonOf(warnings.at(-1));
}

/** Enough for a stack trace. */
const tailLines = 60;
const limitBytes = 262_144;

export async function lastLines(
  api: ClusterReader,
  { pod, log }: Pick<PodProblem, "pod" | "log">,
  count = 10,
): Promise<readonly string[]> {
  const path = `/api/v1/namespaces/${namespaceOf(pod)}/pods/${nameOf(pod)}/log`;
  const query = { ...log, tailLines: String(tailLines), limitBytes: String(limitBytes) };
  const text = await api.askText({ method: "GET", path, query }).catch(() => "");
  // The limit can cut a secret, whose start would then not be masked.
  const lines = text.split("\n").slice(0, Buffer.byteLength(text) < limitBytes ? undefined : -1);
  return tellingLines(lines, count);
}

/** Whether a pod has secrets that are in no Secret. */
export const hasUnknownSecrets = (pod: Pod): boolean =>
  namespaceOf(pod) === charts.openbao.namespace ||
  (pod.spec?.volumes ?? []).some((volume) => "csi" in volume);

/** The reason and the end of the log. The output of a CI job is kept and shared, so it gets no log. */
export async function podReport(api: ClusterReader, problem: PodProblem): Promise<string> {
  const { pod, text, log, mayPass } = problem;
  const secrets = await secretsIn(api, namespaceOf(pod));
  const lines = [safeMessage(`pod ${qualifiedName(pod)}: ${text}`, secrets ?? [])];
  const mayQuote = secrets !== undefined && !process.env["CI"] && !hasUnknownSecrets(pod);
  // The event of a failed probe quotes its output.
  const warning = mayPass && (mayQuote || !log) ? await lastWarning(api, pod) : "";
  if (warning !== "") lines.push(safeLogLine(warning, secrets ?? []));
  if (log !== undefined) {
    const quoted = mayQuote ? await lastLines(api, problem) : [];
    const options = `-c ${log.container}${log.previous === "true" ? " --previous" : ""}`;
    lines.push(
      ...quoted.map((line) => `| ${safeLogLine(line, secrets ?? [])}`),
      `Its log: kubectl -n ${namespaceOf(pod)} logs ${nameOf(pod)} ${options}`,
    );
  }
  return lines.join("\n  ");
}
