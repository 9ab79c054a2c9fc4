import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { encryptionScript } from "../../../components/hybridCluster/etcdSnapshots/snapshots";
import { sourceFile } from "../../../components/shared/uploads/bucketUpload";
import { ageKeyPair } from "../../../base/secrets/ageIdentity";
import { textAt } from "../../../base/json";
import { startAlone } from "../grounds/controlPlane/alone";
import { ApiClient } from "../../../lab/kubernetes/apiClient";

it("finds the UID of kube-system in a real snapshot of etcd", async () => {
  const directory = mkdtempSync(`${tmpdir()}/hybrid-source-`);
  const controlPlane = await startAlone(`${directory}/control-plane`);
  try {
    const client = ApiClient.fromKubeconfig(controlPlane.kubeconfig);
    const reference = { apiVersion: "v1", kind: "Namespace", name: "kube-system" };
    const uid = textAt(await client.get(reference), "metadata", "uid");
    writeFileSync(`${directory}/etcd.snapshot`, await controlPlane.etcdSnapshot());
    const { recipient } = ageKeyPair("01".repeat(32));
    execFileSync("busybox", ["sh", "-c", encryptionScript(directory, [recipient])]);
    expect(readFileSync(`${directory}/${sourceFile}`, "utf8")).toBe(`${uid}\n`);
  } finally {
    await controlPlane.stop();
    rmSync(directory, { recursive: true });
  }
});
