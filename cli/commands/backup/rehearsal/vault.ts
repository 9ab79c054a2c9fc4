import { size } from "../../../../catalog/chart";
import { resourcesOf } from "../../../../catalog/values";
import { onNodes } from "../../../../components/shared/workloads/placement";
import { type Flavor, flavors } from "../../../../components/vault/flavors";
import { hcl } from "../../../../components/vault/hcl";
import { apiPort, clusterPort, vaultNamespace } from "../../../../components/vault/names";
import { sealOf } from "../../../../components/vault/seal";
import { directories } from "../../../../components/vault/serverConfiguration";
import { startSecret } from "../../../../components/vault/values";
import { objectAt } from "../../../../base/json";
import { ciliumPolicy } from "../../../../base/kubernetes/ciliumPolicy";
import { scriptFile } from "../../../../base/kubernetes/scriptFile";
import { topologyOf } from "../../../../config/model/nodes/topology";
import type { Settings } from "../../../../config/sections/settings";
import type { BackupContext, Holder } from "../../../backups/data/holder";
import { removeScratchVolume, withScratchVolume } from "../../../backups/data/scratchVolume";
import {
  downloadScript,
  loadCommand,
  restoreFunctions,
  restorePod,
  snapshotDirectory,
  templateOf,
} from "../../../backups/recovery/vault";
import { bucketFix } from "../../../backups/volumes/snapshots";
import { Application } from "../../../stack/cluster/application";
import { runStep } from "../../../stack/cluster/job";
import { uidOf } from "../../../stack/cluster/objects";

/* A restored Vault revokes leases and rotates passwords in live systems. So one pod downloads, and another without egress restores. */

const name = "vault-backup-test";
const labels = { "hybrid.cluster/scratch-vault": "true" };
const address = `127.0.0.1:${apiPort}`;

const configurationOf = ({ flavor, unseal }: Settings["vault"]): string =>
  hcl({
    attributes: {
      api_addr: `http://${address}`,
      cluster_addr: `https://127.0.0.1:${clusterPort}`,
      ...(flavor === "vault" && { disable_mlock: true }),
    },
    blocks: [
      { type: "listener", labels: ["tcp"], body: { attributes: { address, tls_disable: true } } },
      { type: "storage", labels: ["raft"], body: { attributes: { path: "data", node_id: name } } },
      ...sealOf({ unseal }, directories.seal).blocks,
    ],
  });

const scriptOf = (flavor: Flavor): string =>
  scriptFile(__dirname, "scratchVault.sh", {
    BINARY: flavor.binary,
    TOKEN_VARIABLE: `${flavor.variablePrefix}_TOKEN`,
    FUNCTIONS: restoreFunctions(flavor.binary),
    LOAD: loadCommand(flavor.binary),
  });

/** The claim owns the policy, and outlasts each pod that mounts it. */
async function denyEgress({ cluster }: BackupContext, claim: string): Promise<void> {
  const path = `/api/v1/namespaces/${vaultNamespace}/persistentvolumeclaims/${claim}`;
  const uid = uidOf(objectAt(await cluster.ask({ method: "GET", path })));
  const owner = { apiVersion: "v1", kind: "PersistentVolumeClaim", name: claim, uid };
  await cluster.create(
    `/apis/cilium.io/v2/namespaces/${vaultNamespace}/ciliumnetworkpolicies`,
    ciliumPolicy({
      metadata: { generateName: `${name}-`, ownerReferences: [owner] },
      spec: { endpointSelector: { matchLabels: labels }, egressDeny: [{ toEntities: ["all"] }] },
    }),
  );
}

/** Empty if the seal needs egress or key holders. */
export function vaultTest(context: BackupContext): Pick<Holder, "test" | "testNeeds"> {
  const { settings } = context;
  const { snapshots, unseal, memoryMiB } = settings.vault;
  if (unseal.by !== "static" || snapshots === undefined) return {};
  const flavor = flavors[settings.vault.flavor];
  const { quorum, core } = topologyOf(settings);
  const work = { name: "work", mountPath: snapshotDirectory };
  const server = {
    env: [
      { name: "HOME", value: snapshotDirectory },
      { name: `${flavor.variablePrefix}_ADDR`, value: `http://${address}` },
      { name: "CONFIGURATION", value: configurationOf(settings.vault) },
    ],
    // The client runs beside the server.
    resources: resourcesOf(size(20, memoryMiB, memoryMiB + 128)),
    volumeMounts: [
      work,
      { name: "tmp", mountPath: "/tmp" },
      { name: "start", mountPath: directories.seal, readOnly: true },
    ],
  };
  return {
    testNeeds: async ({ sizeBytes = 0 }, log) => {
      await removeScratchVolume(new Application(context, vaultNamespace, log));
      // A snapshot is compressed, and the server keeps several copies.
      return { memoryMiB, storageClass: "local-path", sizeBytes: 2 ** 27 + 8 * sizeBytes };
    },
    test: (backup, log) => {
      const app = new Application(context, vaultNamespace, log);
      const pod = restorePod(flavor, settings, snapshots, backup.id);
      return withScratchVolume(
        app,
        { like: `data-${flavor.chart.release}-0` },
        async (claimName) => {
          const specOf = (container: object, ...volumes: readonly object[]) => ({
            restartPolicy: "Never",
            automountServiceAccountToken: false,
            enableServiceLinks: false,
            securityContext: pod.securityContext,
            affinity: {
              nodeAffinity: onNodes(
                quorum.map((node) => node.name),
                core,
              ),
            },
            // The first pod selects the node of the volume.
            containers: [{ ...container, resources: server.resources }],
            volumes: [{ name: work.name, persistentVolumeClaim: { claimName } }, ...volumes],
          });
          await denyEgress(context, claimName);
          await runStep(app, {
            title: `downloading ${backup.id}`,
            template: templateOf(name, {}, specOf({ ...pod.initContainers?.[0] })),
            script: downloadScript(snapshots, backup.id),
            fix: bucketFix,
            givesUp: true,
          });
          const spec = specOf(
            { ...pod.containers?.[0], ...server },
            { name: "tmp", emptyDir: {} },
            { name: "start", secret: { secretName: startSecret, defaultMode: 0o440 } },
          );
          await runStep(app, {
            title: "restoring into a scratch Vault",
            template: templateOf(name, labels, spec),
            script: scriptOf(flavor),
            fix: "if the snapshot is corrupted or has an older unseal key, run: hybrid backup vault",
            givesUp: true,
          });
        },
      );
    },
  };
}
