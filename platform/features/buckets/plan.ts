import { savedByServer } from "../../backups/model/savedByServer";
import type { AppExtension, Plan } from "../../../config/model/plans/plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { contentsOf, type Received } from "../../plans/requests";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { podsOf, tcp } from "../../../config/names/networkRules";
import type { App } from "../../apps/model/apps";
import type { CoreSettings } from "../../../config/sections/settings";
import { appUsers, bucketOf, type User, usersOf } from "./access";
import { endpointVariables, keyVariables, namespace, serverName, serverPods } from "./requests";
import { type BucketKey, type Buckets, refusals } from "./schema";
import { keeperAccount, serverObjects } from "./server";
import { stagingClaimOf, stagingObjects, volumeOf } from "./volumes";

/** The Secret with the key of an application, in its namespace. */
export const appSecret = "bucket-credentials";

export const urlOf = ({ hostname }: Buckets): string | undefined =>
  hostname && `https://${hostname}`;

function networkPolicy(
  users: readonly User[],
  { hostname }: Buckets,
  hasBackups: boolean,
): PlannedObject {
  const sources = [
    ...users.map((user) => ({ fromEndpoints: [podsOf(user.namespace, {})] })),
    ...(hasBackups ? [{ fromEndpoints: [podsOf(namespace, {})] }] : []),
    ...(hostname === undefined ? [] : [{ fromEntities: ["ingress"] }]),
  ];
  const rules = sources.map((source) => ({ ...source, toPorts: [tcp(serverPods.port)] }));
  return ciliumPolicy({
    metadata: { name: serverName, namespace },
    // An empty rule allows nothing. Without any rule, Cilium would allow all ingress.
    spec: { endpointSelector: {}, ingress: rules.length > 0 ? rules : [{}] },
  });
}

export function planBuckets(own: Buckets, core: CoreSettings, requests: Received<"buckets">): Plan {
  const { hostname, memoryMiB } = own;
  const volume = volumeOf(own, core);
  const { site, sizeGiB } = volume;
  const users = usersOf(core, requests);
  const hasBackups = core.backup !== undefined && users.length > 0;
  const buckets = appUsers(core).map((user) => user.buckets);
  const quotas = contentsOf(requests);
  const { labels, port } = serverPods;
  const url = urlOf(own);
  const isSandboxed = quotas.length > 0;
  const promisedGiB = Math.ceil(quotas.reduce((sum, quota) => sum + quota.sizeGiB, 0));
  return {
    namespaces: [namespace],
    namespaceLabels: { [namespace]: { "pod-security.kubernetes.io/enforce": "restricted" } },
    prerequisites: [
      networkPolicy(users, own, hasBackups),
      ...keeperAccount,
      ...(hasBackups ? stagingObjects(volume) : []),
    ],
    objects: serverObjects({ ...volume, memoryMiB, buckets, quotas }),
    routes: hostname
      ? [{ hostname, namespace, service: serverName, port, pods: { labels, port }, isSandboxed }]
      : [],
    followsBulkSite: own.site === undefined,
    fixedSettings: [
      { path: "site", value: site, ...refusals.site },
      {
        path: "sizeGiB",
        value: sizeGiB,
        reason: refusals.sizeGiB.reason,
        steps: refusals.sizeGiB.steps,
        mayGrow: true,
        claim: `${namespace}/${serverName}`,
      },
    ],
    data: users.map((user) => ({
      name: `${user.buckets.endsWith("*") ? "buckets" : "bucket"} of ${user.namespace}`,
      kind: "bucket",
      namespace: user.namespace,
      backup: savedByServer(core, user.namespace),
    })),
    outputs: { url: url ?? endpointVariables.AWS_ENDPOINT_URL_S3 },
    summary: [
      `${sizeGiB} GiB on one volume${promisedGiB > 0 ? `; tenants can fill ${promisedGiB} GiB of it` : ""}`,
      ...(hasBackups && stagingClaimOf(volume) !== undefined
        ? [`Their backup needs a second volume of ${sizeGiB} GiB (docs/features/harbor.md#backups)`]
        : []),
      ...(url === undefined && quotas.some(({ gitlab }) => gitlab)
        ? ["Pipelines cannot upload without hybrid:buckets.hostname"]
        : []),
    ],
    kept: "All buckets stay on the volume. No client reaches them.",
  };
}

/** The variables of the AWS SDKs, the name of the bucket, and the way to the server. */
export function connectApp(app: App & BucketKey): AppExtension | undefined {
  if (app.bucket !== true) return undefined;
  return {
    env: { ...endpointVariables, S3_BUCKET: bucketOf(app.name) },
    secrets: Object.fromEntries(keyVariables.map((key) => [key, { name: appSecret, key }])),
    egress: [serverPods],
  };
}
