import { mayPass, NotYet, WaitTimeoutError } from "../../../cli/base/wait";
import type { ClusterWork } from "../../../cli/stack/cluster/application";
import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import { testName } from "./alerts";
import { statefulSetName } from "./operator";
import { ports, prometheusName } from "./prometheus";
import { type Monitoring, namespace } from "./schema";

const local = `http://127.0.0.1:${ports.alertmanager}`;
const waitSeconds = 90;

async function kubectl(
  { cluster, interruption: signal }: ClusterWork,
  verb: string,
  ...rest: readonly string[]
): Promise<string> {
  const args = [verb, "--namespace", namespace, "--container=alertmanager", ...rest];
  const { code, stdout, stderr } = await cluster.kubectl(args, { signal });
  signal.throwIfAborted();
  if (code === 0) return stdout;
  throw new FixableError(
    stderr.trim(),
    `check its pod with 'kubectl -n ${namespace} get pods', or run 'hybrid up'`,
  );
}

/** The sum of all series of a counter of Alertmanager. */
const sumOf = (metrics: string, name: string): number =>
  metrics
    .split("\n")
    .filter((line) => line.startsWith(`${name}{`))
    .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);

/** @throws Error with Alertmanager's own message, if a receiver fails */
async function send(sender: string, context: ClusterWork, isOperated: boolean): Promise<void> {
  const pod = isOperated ? `statefulset/${statefulSetName}` : `deployment/${sender}`;
  const wget = (...args: readonly string[]): Promise<string> =>
    kubectl(context, "exec", pod, "--", "wget", "-qO-", ...args);
  const before = await wget(`${local}/metrics`);
  const alert = {
    labels: { alertname: testName, instance: sender, id: String(Date.now()), severity: "warning" },
    annotations: { summary: `The alerts of ${sender} arrive.` },
  };
  const json = ["--header=Content-Type: application/json", "--post-data"];
  await wget(...json, JSON.stringify([alert]), `${local}/api/v2/alerts`);
  const look = async (): Promise<boolean | NotYet> => {
    const now = await wget(`${local}/metrics`);
    const added = (name: string): number => sumOf(now, name) - sumOf(before, name);
    if (added("alertmanager_notification_requests_failed_total") > 0) return false;
    // The first counter grows when a notification starts, the second when its request ends.
    const started = added("alertmanager_notifications_total");
    const ended = added("alertmanager_notification_requests_total");
    return (started > 0 && ended >= started) || new NotYet();
  };
  const options = { what: `the receivers of ${sender}`, seconds: waitSeconds, pollSeconds: 3 };
  const isSent = await context.wait
    .until(look, { ...options, tolerates: mayPass })
    .catch((error: unknown) => {
      if (error instanceof WaitTimeoutError) return false;
      throw error;
    });
  if (isSent) return;
  const log = await kubectl(context, "logs", pod, `--since=${waitSeconds + 10}s`);
  const error = log.match(/(?<= err=).*/g)?.at(-1) ?? "a receiver does not answer";
  // The URL of a receiver is a secret.
  const cause = error.replaceAll(/https?:\/\/[^\s"]+/g, "<URL>");
  throw new FixableError(
    cause,
    "correct hybrid:monitoring.alerts or its secret, and run 'hybrid up'",
  );
}

/** Gives each Alertmanager an alert, and waits until its receivers have accepted it. */
export function sendTestAlerts(
  senders: readonly string[],
  context: ClusterWork,
  { alertsOnly = false }: Pick<Monitoring, "alertsOnly"> = {},
): Promise<readonly { readonly sender: string; readonly failure?: string }[]> {
  const results = senders.map((sender) =>
    send(sender, context, sender === prometheusName && !alertsOnly).then(
      () => ({ sender }),
      (error: unknown) => {
        context.interruption.throwIfAborted();
        return { sender, failure: `not sent: ${messageOf(error)}` };
      },
    ),
  );
  return Promise.all(results);
}
