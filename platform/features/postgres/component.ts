import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { jobs } from "../../../catalog/containers";
import { resourcesOf } from "../../../catalog/values";
import type { FeatureComponent } from "../../plans/components/context";
import { generatePassword } from "../../plans/components/secrets";
import { bucketFolder } from "../../../components/shared/uploads/bucketUpload";
import { snapshotJob, snapshotUser } from "../../../components/shared/uploads/snapshotJob";
import type { BucketSettings } from "../../../config/sections/bucket";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { archiveContainer, createArchiveServer } from "./archiveServer";
import { folderOf } from "./backups";
import { archiveServerSize } from "./chart";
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
  const common = archiveContainer(bucket, retentionScript(bucket, settings.appBackups), {
    FOLDER: bucketFolder(bucket),
    DECRYPTED: `archive:${bucket.prefix}/`,
  });
  const container = {
    ...common,
    name: "rclone",
    command: [...common.command, "sh", ...clustersOf(own, settings).map(folderOf)],
    resources: resourcesOf(jobs.claimSearch),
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

/** Generates the password of each database, for the operator and for its user. Adds the encryption and the retention of the backups. */
const component: FeatureComponent<Postgres> = (context) => {
  const { name, own, settings, opts } = context;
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
  const serverSize = archiveServerSize(clustersOf(own, settings).length);
  const servers = own.backup ? createArchiveServer(context, own.backup, serverSize) : [];
  return {
    dependencies: [...created.map(({ secret }) => secret), ...servers],
    sharedSecrets: created.map(({ copy }) => copy),
  };
};

export default component;
