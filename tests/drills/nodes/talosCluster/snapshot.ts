import { createHash, randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { identityFile } from "../../../../cli/stack/passphrase";
import { etcdBackupNamespace as namespace } from "../../../../components/shared/uploads/etcdBackup";
import { snapshotNames } from "../../../../components/hybridCluster/etcdSnapshots/snapshots";
import { textAt } from "../../../../base/json";
import { run } from "../../../../base/processes";
import { type Context, eventually } from "./checks";
import { workDirectory } from "./node";
import { bucketHost } from "./project";

const bucketUrl = `http://${bucketHost}/drill`;
const checksumBytes = 32;

async function checkBucket(context: Context, marker: string): Promise<void> {
  const keys = (await (await fetch(bucketUrl)).text()).match(/(?<=<Key>)[^<]+\.age/g) ?? [];
  context.check("the bucket has a snapshot", keys.length > 0, true);
  const sealed = await (await fetch(`${bucketUrl}/${keys.toSorted().at(-1) ?? ""}`)).arrayBuffer();
  const identity = identityFile(context.stage.owner.project);
  const { bytes } = await run("age", ["--decrypt", "--identity", identity], {
    input: Buffer.from(sealed),
  });
  context.check(
    "the decrypted snapshot ends with etcd's checksum",
    bytes.subarray(-checksumBytes).toString("hex"),
    createHash("sha256").update(bytes.subarray(0, -checksumBytes)).digest("hex"),
  );
  context.check("it has the newest object", bytes.includes(marker), true);
}

async function checkRole(context: Context): Promise<void> {
  const { stage: cluster } = context;
  const reference = { apiVersion: "v1", kind: "Secret", namespace };
  const secret = await cluster.client.get({ ...reference, name: snapshotNames.talosAccount });
  const file = `${workDirectory}/backup-talosconfig`;
  writeFileSync(file, Buffer.from(textAt(secret, "data", "config"), "base64"));
  const answer = await cluster
    .talosctl(cluster.nodes[0], `--talosconfig=${file}`, "get", "machineconfig")
    .then(() => "the machine config", String);
  context.check(
    "the Job's role may not read more",
    answer.includes("PermissionDenied") || answer,
    true,
  );
}

export async function snapshot(context: Context): Promise<void> {
  const { stage: cluster } = context;
  await eventually(context, "the bucket answers", true, async () => (await fetch(bucketUrl)).ok);
  const marker = randomUUID();
  await context.step("a Job of the deployed CronJob", async () => {
    await cluster.kubectl("create", "configmap", marker);
    const job = ["--namespace", namespace, "job", "now"];
    await cluster.kubectl("create", ...job, `--from=cronjob/${snapshotNames.job}`);
    await eventually(context, "succeeded pods", "1", () =>
      cluster.kubectl("get", ...job, "--output=jsonpath={.status.succeeded}"),
    );
    await checkBucket(context, marker);
    await checkRole(context);
  });
}
