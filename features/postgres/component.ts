import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { jobs } from "../../catalog/containers";
import { images } from "../../catalog/images";
import { resourcesOf } from "../../catalog/values";
import type { FeatureComponent } from "../../components/features/context";
import { createSecret, generatePassword } from "../../components/features/secrets";
import {
  bucketEnvironment,
  bucketFolder,
  trustScript,
} from "../../components/uploads/bucketUpload";
import { snapshotJob, snapshotUser } from "../../components/uploads/snapshotJob";
import { unprivileged } from "../../components/workloads/unprivileged";
import type { BucketSettings } from "../../config/sections/bucket";
import { canonicalRoots } from "../../config/model/network/trustedRoots";
import { topologyOf } from "../../config/model/nodes/topology";
import type { Settings } from "../../config/sections/settings";
import { onSite } from "../../config/base/kubernetes/siteLabel";
import { bucketSecret, folderOf, rootsSecret } from "./backups";
import { clustersOf } from "./clusters";
import { connectionOf, databasesOf, namespace, passwordSecret, retentionJob } from "./databases";
import { databaseSecret } from "./requests";
import { retentionScript } from "./retention";
import type { Postgres } from "./schema";

function retentionArgs(
  own: Postgres,
  bucket: BucketSettings,
  settings: Settings,
): k8s.batch.v1.CronJobArgs {
  const script = trustScript(bucket) + retentionScript(bucket, settings.appBackups);
  const keys = { accessKeyId: "accessKeyId", secretKey: "secretKey" };
  const container = {
    name: "rclone",
    image: images.rclone,
    command: ["/bin/sh", "-c", script, "sh", ...clustersOf(own, settings).map(folderOf)],
    env: [
      { name: "HOME", value: "/work" },
      { name: "FOLDER", value: bucketFolder(bucket) },
      ...bucketEnvironment(bucket, bucketSecret.name, keys),
    ],
    resources: resourcesOf(jobs.claimSearch),
    securityContext: unprivileged,
    volumeMounts: [{ name: "work", mountPath: "/work" }],
  };
  const spec = snapshotJob(bucket.cron, {
    nodeSelector: onSite(topologyOf(settings).core),
    automountServiceAccountToken: false,
    securityContext: snapshotUser,
    containers: [container],
    volumes: [{ name: "work", emptyDir: {} }],
  });
  return { metadata: { name: retentionJob, namespace }, spec };
}

/** Generates the password of each database, for the operator and for its user. Adds the retention of the backups. */
const component: FeatureComponent<Postgres> = ({ name, own, settings, opts }) => {
  const created = databasesOf(settings).map((database) => {
    const { app, name: user } = database;
    const password = generatePassword({ name, opts }, app, 40);
    const labels = { "cnpg.io/reload": "true" };
    const secret = new k8s.core.v1.Secret(
      `${name}-${passwordSecret(database)}`,
      {
        metadata: { name: passwordSecret(database), namespace, labels },
        type: "kubernetes.io/basic-auth",
        stringData: { username: user, password },
      },
      opts,
    );
    const { host, port } = connectionOf({ ...database, namespace: app });
    const url = pulumi.interpolate`postgresql://${user}:${password}@${host}:${port}/${user}`;
    const stringData = { host, port: String(port), database: user, username: user, password, url };
    return { secret, copy: { namespace: app, name: databaseSecret, stringData } };
  });
  if (own.backup)
    new k8s.batch.v1.CronJob(
      `${name}-${retentionJob}`,
      retentionArgs(own, own.backup, settings),
      opts,
    );
  const roots = canonicalRoots(own.backup?.ca);
  const ofRoots = roots
    ? createSecret(
        // Instances mount it, and they outlast the feature.
        { name, opts: { ...opts, retainOnDelete: true } },
        { name: rootsSecret.name, namespace },
        { [rootsSecret.key]: roots },
      )
    : [];
  return {
    dependencies: created.map(({ secret }) => secret).concat(ofRoots),
    sharedSecrets: created.map(({ copy }) => copy),
  };
};

export default component;
