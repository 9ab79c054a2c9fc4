import type * as pulumi from "@pulumi/pulumi";
import { jobs } from "../../catalog/containers";
import { images } from "../../catalog/images";
import { resourcesOf } from "../../catalog/values";
import { backupFolder } from "../../config/model/backups/destination";
import {
  objectsJob,
  objectsSuffix,
  storagePaths,
  tenantObjectsRole,
} from "../../config/model/backups/objects";
import { backupNamespace, backupSites } from "../../config/model/backups/server";
import type { BucketSettings } from "../../config/sections/bucket";
import type { PlannedObject } from "../../config/model/features/plan";
import { ciliumPolicy } from "../../config/base/kubernetes/ciliumPolicy";
import { kubernetesObject } from "../../config/base/kubernetes/object";
import { boundRole, rbacGroup } from "../../config/base/kubernetes/roles";
import { tcp } from "../../config/base/kubernetes/networkRules";
import type { Settings } from "../../config/sections/settings";
import { tenantLabel } from "../../config/base/kubernetes/tenantLabel";
import { PlannedResource } from "../features/plannedResource";
import { DerivedKeys } from "../keys/derivedKeys";
import { bucketUpload, sourceFile } from "../uploads/bucketUpload";
import { createRecipient, derivedRecipient, recipientVariable } from "../uploads/sealBackup";
import { snapshotJob, snapshotUser } from "../uploads/snapshotJob";
import { unprivileged } from "../workloads/unprivileged";
import { platformSecret } from "./names";
import { bucketRule } from "./network";
import { nodesOfMaintenance } from "./pods";
import { backupServerOf } from "./server";

const work = "/backup";
const metadata = { name: objectsJob, namespace: backupNamespace };
const labels = { "app.kubernetes.io/name": "object-backups" };

/** For bash. A kind that the cluster lacks gives 404, and the namespace of a removed tenant 403. */
const script = `set -euo pipefail
shopt -s inherit_errexit
account=/var/run/secrets/kubernetes.io/serviceaccount
answer=/run/answer/json
get() {
  local status
  status=$(curl -sS -m 120 --retry 5 --retry-connrefused --cacert $account/ca.crt -o $answer -w '%{http_code}' \\
    -H @<(echo "Authorization: Bearer $(<$account/token)") \\
    "https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT$1?pretty=false")
  case $status in
    200) tr -d '\\n' <$answer; echo ;;
    404 | "\${2:-404}") echo '{}' ;;
    *) echo "$1: HTTP $status" >&2; return 1 ;;
  esac
}
tenants=$(get ${storagePaths.namespaces} | jq -r '.items[].metadata | select(.labels["${tenantLabel}"]).name')
versions=$(get /apis | jq -c '.groups | map({(.name): "/apis/\\(.preferredVersion.groupVersion)"}) | add + {"": "/api/v1"}')
kinds=$(get /apis/${rbacGroup}/v1/clusterroles/${tenantObjectsRole} |
  jq -r --argjson versions "$versions" '.rules[]? | ($versions[.apiGroups[]] | strings) + "/namespaces/@/" + .resources[]')
cd ${work}
get ${storagePaths.namespaces} | jq -r '.items[].metadata | select(.name == "kube-system").uid' >${sourceFile}
{
  for path in ${Object.values(storagePaths).join(" ")}; do echo $path; get $path; done
  for tenant in $tenants; do
    for path in \${kinds//@/$tenant}; do echo "$path"; get "$path" 403; done
  done
} | gzip | age --encrypt -r ${derivedRecipient} -o sealed.part
mv sealed.part "$(date -u +%Y-%m-%dT%H-%M-%SZ)${objectsSuffix}"`;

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
