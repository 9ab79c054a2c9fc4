import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { snapshotPattern } from "../../../../components/shared/uploads/etcdBackup";
import { encryptionScript } from "../../../../components/hybridCluster/etcdSnapshots/snapshots";
import { bucketFolder, uploadScript } from "../../../../components/shared/uploads/bucketUpload";
import { ApiError } from "../../../../components/shared/kubernetes/connection";
import { textAt } from "../../../../base/json";
import { toolDirectory } from "../../../../simulation/installation";
import { type Needs, programOf } from "../../grounds/daemons/prerequisites";
import type { Drill } from "../../harness/drill";
import { run } from "../../grounds/daemons/command";
import { etcdRestore } from "../../harness/runbooks/services";
import { runCommands, type Variables } from "../../harness/runbooks/runCommands";
import { etcdDirectory, type EtcdStage } from "./stage";

export const etcdNeeds: Needs = {
  commands: { rclone: "rclone", age: "age", "age-keygen": "age" },
  programs: ["etcd", "etcdctl", "etcdutl", "kube-apiserver", "talos-config"],
};

const temporaryDirectory = (): string => mkdtempSync(`${etcdDirectory}/work-`);

/** Writes a Secret. @returns its resource version */
async function writeSecret({ api }: EtcdStage, value: string): Promise<string> {
  const secret = await api.ask({
    method: "PATCH",
    path: "/api/v1/namespaces/default/secrets/drill",
    query: { fieldManager: "drill" },
    contentType: "application/apply-patch+yaml",
    body: { apiVersion: "v1", kind: "Secret", metadata: { name: "drill" }, stringData: { value } },
  });
  return textAt(secret, "metadata", "resourceVersion");
}

/**
 * Creates a snapshot with the scripts of the CronJob's pod. A local directory replaces the bucket, and
 * `etcdctl` replaces `talosctl etcd snapshot`.
 *
 * @returns the variables of the runbook, with the key of the second of two recipients
 */
async function createSnapshot({ first }: EtcdStage): Promise<Variables> {
  const keys = ["one", "two"].map((name) => `${etcdDirectory}/${name}.key`);
  for (const key of keys) await run("age-keygen", ["--output", key]);
  const recipients = await Promise.all(keys.map((key) => run("age-keygen", ["-y", key])));
  const folder = bucketFolder({ bucket: "drill", prefix: "etcd" });
  const variables = {
    RCLONE_CONFIG_STORE_TYPE: "alias",
    RCLONE_CONFIG_STORE_REMOTE: temporaryDirectory(),
    COPIES: folder,
    KEY: keys[1] ?? "",
    WORK: temporaryDirectory(),
    PATH: `${toolDirectory}:${process.env["PATH"] ?? ""}`,
  };
  const pod = temporaryDirectory();
  await first.control("snapshot", "save", `${pod}/etcd.snapshot`);
  const seal = encryptionScript(
    pod,
    recipients.map((recipient) => recipient.trim()),
  );
  await runCommands(seal, variables);
  await runCommands(uploadScript(pod, snapshotPattern, folder, 30), variables);
  return variables;
}

/** Flips one bit in the middle of a file. @returns a function that reverts the change */
function corrupt(file: string): () => void {
  const content = readFileSync(file);
  const corrupted = Buffer.from(content);
  const middle = Math.floor(content.length / 2);
  corrupted.writeUInt8(content.readUInt8(middle) ^ 1, middle);
  writeFileSync(file, corrupted);
  return () => {
    writeFileSync(file, content);
  };
}

const totalLoss: Drill<EtcdStage> = {
  name: "total loss",
  description: "an encrypted snapshot restores all data after etcd has lost every disk",
  run: async (context) => {
    const { stage } = context;
    const { first, second, api } = stage;
    let variables: Variables = {};
    let content = "";
    let lastSeen = "";
    await context.step("snapshot, and a later change", async () => {
      await writeSecret(stage, "before");
      variables = await createSnapshot(stage);
      lastSeen = await writeSecret(stage, "after");
    });
    await context.step("download and decryption", async () => {
      await runCommands(etcdRestore.fetch, variables);
      const snapshot = `${variables["WORK"] ?? ""}/etcd.snapshot`;
      const repair = corrupt(`${snapshot}.age`);
      const opened = runCommands(etcdRestore.open, variables).then(
        () => "accepted",
        () => "rejected",
      );
      context.check("corrupted snapshot", await opened, "rejected");
      repair();
      await runCommands(etcdRestore.open, variables);
      const status = await run(programOf("etcdutl"), ["snapshot", "status", snapshot, "-w=json"]);
      const { revision } = JSON.parse(status) as { readonly revision: number };
      content = await first.content(revision);
      await runCommands(etcdRestore.raise, variables);
    });
    await context.step("loss and restore", async () => {
      await stage.apiServer.kill();
      await first.lose();
      await runCommands(etcdRestore.begin, {
        ...variables,
        MEMBER: first.name,
        CLUSTER: `${first.name}=${first.peerUrl}`,
        PEER_URL: first.peerUrl,
        DATA: first.data,
      });
      await first.start([first], "new");
      context.check("content of the restored member", await first.content(), content);
      await first.add(second);
      await second.start([first, second], "existing");
      context.check("content of a member that joins", await second.content(), content);
    });
    await context.step("clients of the API server", async () => {
      await stage.startApiServer();
      const path = "/api/v1/namespaces/default/secrets";
      const secret = await api.ask({ method: "GET", path: `${path}/drill` });
      context.check("value of a Secret", atob(textAt(secret, "data", "value")), "before");
      const query = { watch: "1", resourceVersion: lastSeen, timeoutSeconds: "5" };
      const watch = await api
        .askText({ method: "GET", path, query })
        .catch((error: unknown) => (error instanceof ApiError ? error.reason : String(error)));
      // Otherwise the client would miss changes that get the same revisions again.
      context.check("a watch from a later revision expires", watch.includes("Expired"), true);
    });
  },
};

export const drills = [totalLoss];
