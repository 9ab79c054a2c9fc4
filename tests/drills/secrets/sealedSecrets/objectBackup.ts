import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { accessOfText } from "../../../../components/shared/kubernetes/clusterAccess";
import { nameOf } from "../../../../cli/stack/cluster/objects";
import { objectsAt, textAt, valueAt } from "../../../../base/json";
import { outputOf } from "../../../../base/processes";
import { objectsJob, objectsSuffix } from "../../../../platform/backups/model/objects";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { adminKubeconfigOf } from "../../grounds/cluster/cluster";
import { type Estate, fieldOf, objectsOf } from "../../grounds/cluster/estate";
import { tokenOf } from "../../harness/controller";
import { type Owner, stack } from "../../harness/owner";

/** Runs the script of the CronJob that saves the objects of tenants, with its account. No simulated pod does. */
export async function backUpObjects({ context, bucket }: Estate, owner: Owner): Promise<void> {
  const { lab } = context.stage;
  const directory = path.join(lab.directory, "objects");
  mkdirSync(directory);
  const kubeconfig = adminKubeconfigOf(lab);
  const { server, credentials } = accessOfText(kubeconfig);
  const token = await tokenOf(kubeconfig, {
    namespace: backupNamespace,
    serviceAccount: objectsJob,
  });
  writeFileSync(path.join(directory, "token"), token, { mode: 0o600 });
  writeFileSync(path.join(directory, "ca.crt"), credentials.ca ?? "");

  const cronJob = (await objectsOf(owner, "CronJob", "batch/v1")).find(
    (job) => nameOf(job) === objectsJob,
  );
  const pod = valueAt(cronJob, "spec", "jobTemplate", "spec", "template", "spec");
  const [variable] = objectsAt(objectsAt(pod, "initContainers")[0], "env");
  const mounts =
    /\/var\/run\/secrets\/kubernetes\.io\/serviceaccount|\/run\/answer|(?<=cd )\/backup/g;
  const script = textAt(variable, "value").replaceAll(mounts, ".");
  const { hostname, port } = new URL(server);
  const recipient = await fieldOf(
    owner,
    "Secret",
    `${backupNamespace}/backup-recipient`,
    "data",
    "recipient",
  );
  await outputOf("bash", ["-c", script], {
    cwd: directory,
    env: {
      PATH: process.env["PATH"],
      KUBERNETES_SERVICE_HOST: hostname,
      KUBERNETES_SERVICE_PORT: port,
      AGE_RECIPIENT: atob(recipient),
    },
  });
  for (const file of readdirSync(directory).filter((name) => name.endsWith(objectsSuffix)))
    await bucket.request(
      "PUT",
      `${stack}/objects/${file}`,
      readFileSync(path.join(directory, file)),
    );
}
