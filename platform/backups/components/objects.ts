import type * as pulumi from "@pulumi/pulumi";
import { jobs } from "../../../catalog/containers";
import { images } from "../../../catalog/images";
import { resourcesOf } from "../../../catalog/values";
import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { backupFolder } from "../../../config/model/backups/destination";
import { objectsJob, objectsSuffix, storagePaths, tenantObjectsRole } from "../model/objects";
import { backupSites } from "../model/server";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import type { BucketSettings } from "../../../config/sections/bucket";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { boundRole, rbacGroup } from "../../../base/kubernetes/roles";
import { tcp } from "../../../config/names/networkRules";
import type { Settings } from "../../../config/sections/settings";
import { tenantLabel } from "../../../config/names/tenantLabel";
import { PlannedResource } from "../../../components/shared/kubernetes/plannedResource";
import { DerivedKeys } from "../../../components/shared/keys/derivedKeys";
import { bucketUpload, sourceFile } from "../../../components/shared/uploads/bucketUpload";
import {
  createRecipient,
  derivedRecipient,
  recipientVariable,
} from "../../../components/shared/uploads/sealBackup";
import { snapshotJob, snapshotUser } from "../../../components/shared/uploads/snapshotJob";
import { unprivileged } from "../../../components/shared/workloads/unprivileged";
import { platformSecret } from "./names";
import { bucketRule } from "./network";
import { nodesOfMaintenance } from "./pods";
import { backupServerOf } from "./server";

const work = "/backup";
const metadata = { name: objectsJob, namespace: backupNamespace };
const labels = { "app.kubernetes.io/name": "object-backups" };

/** For bash. A kind that the cluster lacks gives 404, and the namespace of a removed tenant 403. */
const script = scriptFile(__dirname, "objects.sh", {
  NAMESPACES_PATH: storagePaths.namespaces,
  TENANT_LABEL: tenantLabel,
  RBAC_GROUP: rbacGroup,
  TENANT_OBJECTS_ROLE: tenantObjectsRole,
  WORK: work,
  SOURCE_FILE: sourceFile,
  STORAGE_PATHS: Object.values(storagePaths).join(" "),
  DERIVED_RECIPIENT: derivedRecipient,
  OBJECTS_SUFFIX: objectsSuffix,
}).trimEnd();

function cronJob(settings: Settings, bucket: BucketSettings): PlannedObject {
  const resources = resourcesOf(jobs.claimSearch);
  const save = {
    name: "save",
    image: images.age,
    command: ["/bin/sh", "-c", 'exec bash -c "$SCRIPT"'],
    env: [{ name: "SCRIPT", value: script }, recipientVariable],
    resources,
    securityContext: unprivileged,
    volumeMounts: [
      { name: "work", mountPath: work },
      { name: "answer", mountPath: "/run/answer" },
    ],
  };
  const upload = { directory: work, pattern: `*${objectsSuffix}`, secretName: platformSecret.name };
  const pod = {
    ...nodesOfMaintenance(backupSites(settings), settings),
    serviceAccountName: objectsJob,
    enableServiceLinks: false,
    securityContext: snapshotUser,
    initContainers: [save],
    containers: [bucketUpload({ ...upload, settings: bucket, resources })],
    volumes: [
      { name: "work", emptyDir: { sizeLimit: "2Gi" } },
      // It has the Secrets of a tenant in clear.
      { name: "answer", emptyDir: { medium: "Memory" } },
    ],
  };
  const spec = snapshotJob(bucket.cron, pod, labels);
  return { apiVersion: "batch/v1", kind: "CronJob", metadata, spec };
}

function access(bucket: BucketSettings): readonly PlannedObject[] {
  const toApi = { toEntities: ["kube-apiserver"], toPorts: [tcp(6443)] } as const;
  return [
    kubernetesObject({ apiVersion: "v1", kind: "ServiceAccount", metadata }),
    ...boundRole({ name: "hybrid-backup-objects" }, metadata, [
      { apiGroups: [""], resources: ["namespaces", "persistentvolumeclaims"], verbs: ["list"] },
      { apiGroups: ["postgresql.cnpg.io"], resources: ["clusters"], verbs: ["list"] },
      {
        apiGroups: [rbacGroup],
        resources: ["clusterroles"],
        resourceNames: [tenantObjectsRole],
        verbs: ["get"],
      },
    ]),
    // The policy of the namespace has the bucket of the volumes, which can be another one.
    ciliumPolicy({
      metadata,
      spec: { endpointSelector: { matchLabels: labels }, egress: [toApi, bucketRule(bucket)] },
    }),
  ];
}

/** With `hybrid:backup`, saves the claims of all namespaces and the objects of tenants, for a cluster without its etcd. */
export function objectBackups(settings: Settings, keys: DerivedKeys): void {
  const [parent, bucket] = [backupServerOf(settings), backupFolder(settings, "objects")];
  if (parent === undefined || bucket === undefined) return;
  const name = `${settings.cluster.name}-backup-objects`;
  const opts = { parent, dependsOn: parent.namespace };
  const dependsOn: pulumi.Resource[] = [
    createRecipient(name, backupNamespace, keys, opts),
    ...access(bucket).map((object) => new PlannedResource(name, object, opts)),
  ];
  new PlannedResource(name, cronJob(settings, bucket), { parent, dependsOn });
}
