import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ContainerSize } from "../../../catalog/chart";
import { images } from "../../../catalog/images";
import { resourcesOf } from "../../../catalog/values";
import type { FeatureContext } from "../../plans/components/context";
import { createSecret } from "../../plans/components/secrets";
import { bucketEnvironment, trustScript } from "../../../components/shared/uploads/bucketUpload";
import {
  bucketRoot,
  encryptedRoot,
  encryptionVariables,
  passwordVariable,
  remoteVariables,
} from "../../backups/components/encryptedBucket";
import { snapshotUser } from "../../../components/shared/uploads/snapshotJob";
import { configHashKey, openDigest } from "../../../components/shared/workloads/configHash";
import { unprivileged } from "../../../components/shared/workloads/unprivileged";
import { secretVariable } from "../../../base/kubernetes/secretVariable";
import { archiveKey, archiveKeySecret, encryptedSuffix } from "../../backups/model/archive";
import { databaseLabel } from "../../backups/model/claimBackups";
import { qualifiedName } from "../../../config/model/plans/planObjects";
import type { BucketSettings } from "../../../config/sections/bucket";
import { withClearFiles } from "../../../migrations/backups/clearArchive";
import { archiveServer, bucketSecret, loginSecret } from "./backups";
import { namespace } from "./databases";

/*
 * Barman cannot encrypt. So it uploads to an S3 server on its own node, which encrypts each file on its way to the
 * bucket. The server stores nothing, and confirms an upload only after the bucket has.
 */

/** The variables of the remote `archive:`, which has the decrypted files below a location. */
export const archiveVariables = (location: string): Record<string, string> => ({
  ...encryptionVariables(location),
  ...remoteVariables("archive", withClearFiles(encryptedRoot, location)),
});

/** Completes that remote with the key in `ARCHIVE_KEY`. `printf` is built in, so no process has the key as an argument. */
export const keyScript = `${passwordVariable}=$(printf %s "$ARCHIVE_KEY" | rclone obscure -) || exit
export ${passwordVariable}
`;

const asList = (variables: Readonly<Record<string, string>>) =>
  Object.entries(variables).map(([name, value]) => ({ name, value }));

/** A container with the bucket and the remote `archive:`. Its pod needs the volume `work`. */
export const archiveContainer = (
  bucket: BucketSettings,
  script: string,
  variables: Readonly<Record<string, string>>,
) => ({
  image: images.rclone,
  command: ["/bin/sh", "-c", trustScript(bucket) + keyScript + script],
  env: [
    ...asList({ HOME: "/work", ...variables, ...archiveVariables(bucketRoot(bucket)) }),
    ...bucketEnvironment(bucket, bucketSecret.name, {
      accessKeyId: "accessKeyId",
      secretKey: "secretKey",
    }),
    secretVariable("ARCHIVE_KEY", { name: archiveKeySecret.name, key: archiveKeySecret.key }),
  ],
  securityContext: unprivileged,
  volumeMounts: [{ name: "work", mountPath: "/work" }],
});

const serverOptions = {
  RCLONE_CONFIG: "/dev/null",
  // A key that is limited to one bucket may not create it.
  RCLONE_S3_NO_CHECK_BUCKET: "true",
  // Otherwise a listing sends a request for each file.
  RCLONE_USE_SERVER_MODTIME: "true",
  // The retention and the servers of other nodes change the bucket too.
  RCLONE_DIR_CACHE_TIME: "5s",
  // Otherwise each upload goes to a temporary name, and Barman waits while the bucket copies it.
  RCLONE_DISABLE: "copy,move",
  // Barman waits for a free buffer, and gives up after a minute.
  RCLONE_S3_UPLOAD_CONCURRENCY: "2",
  RCLONE_BUFFER_SIZE: "1M",
  // A standby asks the archive before its primary, so a failure must come soon.
  RCLONE_LOW_LEVEL_RETRIES: "2",
  RCLONE_CONTIMEOUT: "10s",
  // The download of a base backup is one request.
  RCLONE_SERVER_READ_TIMEOUT: "0",
  RCLONE_SERVER_WRITE_TIMEOUT: "0",
  RCLONE_LOG_LEVEL: "ERROR",
  RCLONE_USER_AGENT: archiveServer.userAgent,
};

/** It starts without a request to the bucket. */
const serverScript = `export RCLONE_AUTH_KEY="\\"${loginSecret.user},$LOGIN\\""
exec rclone serve s3 --addr :${archiveServer.port} --exclude '*${encryptedSuffix}' served:
`;

function serverContainer(
  bucket: BucketSettings,
  size: ContainerSize,
): k8s.types.input.core.v1.Container {
  // The server takes each folder of its root for a bucket. This one exists before its first file.
  const served = { TYPE: "combine", UPSTREAMS: `${bucket.bucket}=archive:` };
  const common = archiveContainer(bucket, serverScript, {
    ...serverOptions,
    GOMEMLIMIT: `${size.limitMiB / 2}MiB`,
    ...remoteVariables("served", served),
  });
  return {
    ...common,
    name: archiveServer.name,
    env: [...common.env, secretVariable("LOGIN", { name: loginSecret.name, key: "secretKey" })],
    ports: [{ containerPort: archiveServer.port }],
    readinessProbe: { tcpSocket: { port: archiveServer.port }, periodSeconds: 5 },
    resources: resourcesOf(size),
  };
}

/** One server on each node: an instance then depends on no other node, and no unencrypted file leaves its own. */
export function createArchiveServer(
  context: FeatureContext,
  bucket: BucketSettings,
  size: ContainerSize,
): readonly pulumi.Resource[] {
  const { name, keys, secrets, opts } = context;
  const { port } = archiveServer;
  const [key, login] = [keys.hex(...archiveKey), keys.hex("postgres", "archive-login")];
  const matchLabels = { "app.kubernetes.io/name": archiveServer.name };
  const metadata = { name: archiveServer.name, namespace };
  // A node that is away must not stop a deployment or a restore.
  const unawaited = { ...metadata, annotations: { "pulumi.com/skipAwait": "true" } };
  const resourceName = `${name}-${archiveServer.name}`;
  const ofBucket = {
    accessKeyId: secrets["backupAccessKeyId"] ?? "",
    secretKey: secrets["backupSecretKey"] ?? "",
  };
  const ownSecrets = [
    new k8s.core.v1.Secret(
      `${name}-${qualifiedName(bucketSecret)}`,
      { metadata: bucketSecret, stringData: ofBucket },
      opts,
    ),
    createSecret(
      context,
      { name: archiveKeySecret.name, namespace },
      { [archiveKeySecret.key]: key },
    ),
    createSecret(
      context,
      { name: loginSecret.name, namespace },
      { accessKeyId: loginSecret.user, secretKey: login },
    ),
  ];
  const instances = { matchExpressions: [{ key: databaseLabel, operator: "Exists" }] };
  const policy = new k8s.networking.v1.NetworkPolicy(
    resourceName,
    {
      metadata,
      spec: {
        podSelector: { matchLabels },
        policyTypes: ["Ingress"],
        ingress: [{ from: [{ podSelector: instances }], ports: [{ protocol: "TCP", port }] }],
      },
    },
    opts,
  );
  const annotations = { [configHashKey]: openDigest(pulumi.jsonStringify([key, login, ofBucket])) };
  const pod = {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    // Without it, the instances of a full node cannot upload.
    priorityClassName: "system-node-critical",
    securityContext: snapshotUser,
    containers: [serverContainer(bucket, size)],
    volumes: [{ name: "work", emptyDir: {} }],
  };
  const servers = new k8s.apps.v1.DaemonSet(
    resourceName,
    {
      metadata: unawaited,
      spec: {
        selector: { matchLabels },
        // Otherwise a node that is away leaves the others with the former bucket.
        updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: "100%" } },
        template: { metadata: { labels: matchLabels, annotations }, spec: pod },
      },
    },
    { ...opts, dependsOn: [...opts.dependsOn, ...ownSecrets, policy] },
  );
  const service = new k8s.core.v1.Service(
    resourceName,
    {
      metadata: unawaited,
      spec: {
        selector: matchLabels,
        internalTrafficPolicy: "Local",
        ports: [{ name: "s3", port, targetPort: port }],
      },
    },
    opts,
  );
  return [servers, service];
}
