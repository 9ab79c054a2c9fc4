import { charts } from "../../catalog";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Settings } from "../../config/sections/settings";
import { placementOf } from "../../config/model/nodes/placement";
import { resourceHook } from "../shared/run/hooks";
import { ClusterProvider } from "../shared/kubernetes/clusterProvider";
import { admissionPoliciesOf, type InCluster } from "../hybridCluster/inCluster";
import { installChart } from "../shared/helm/charts";
import { createRecipient } from "../shared/uploads/sealBackup";
import { dnsBackupSpec } from "./backupJob";
import { databaseAccounts, type DnsCredentials } from "./credentials";
import {
  backupSecret,
  database,
  type DatabaseObject,
  grants,
  schemaJob,
  users,
} from "./databaseObjects";
import { rollOutGalera, rolloutMinutes } from "./galera/rollout";
import { mariaDbSpec } from "./mariaDb";
import { mariaDbOperatorValues } from "./chartValues";
import {
  dnsBackupJob,
  dnsNamespace,
  galeraLabels,
  galeraLocal,
  galeraLocalAddress,
  galeraName,
  passwordKey,
  passwordSecret,
} from "./names";
import { operatorObject } from "../shared/kubernetes/operatorObject";
import { configHashKey } from "../shared/workloads/configHash";

/** Access keys of the backup bucket. */
export interface BackupKeys {
  readonly backupAccessKeyId: pulumi.Output<string>;
  readonly backupSecretKey: pulumi.Output<string>;
}

export interface GaleraDatabaseArgs {
  readonly settings: Pick<Settings, "dns" | "nodes" | "network"> &
    Partial<Pick<Settings, "cluster" | "backup">>;
  readonly credentials: Pick<DnsCredentials, "databasePasswords" | "keys">;
  /** Required if the stack file configures backups. */
  readonly backupKeys?: BackupKeys | undefined;
  /** It follows the storage. */
  readonly namespace: pulumi.Resource;
  readonly operator: pulumi.Resource;
}

const apiVersion = "k8s.mariadb.com/v1alpha1";

/**
 * Conditions of the StatefulSet that hold once every Galera node runs with the given spec. The `Ready`
 * condition of the `MariaDB` object is not enough: after a change it stays true until the operator
 * reacts.
 */
const rolloutConditions = ({
  podMetadata,
  replicas,
}: ReturnType<typeof mariaDbSpec>): readonly string[] => [
  `jsonpath={.spec.template.metadata.annotations['${configHashKey}']}=${podMetadata.annotations[configHashKey]}`,
  `jsonpath={.status.updatedReplicas}=${String(replicas)}`,
  `jsonpath={.status.readyReplicas}=${String(replicas)}`,
];

/** Installs mariadb-operator. It has no volume, so it does not wait for the storage. */
export function installMariaDbOperator(
  name: string,
  { cluster, dependsOn = [] }: InCluster,
  parent: pulumi.Resource,
): pulumi.Resource {
  const namespace = new k8s.core.v1.Namespace(
    `${name}-mariadb-operator`,
    { metadata: { name: charts.mariaDbOperator.namespace } },
    {
      parent,
      dependsOn: [...cluster.network.podNetwork, ...admissionPoliciesOf(cluster), ...dependsOn],
    },
  );
  // `retainOnDelete`, because deleting the CRDs deletes every database.
  const crds = installChart(
    `${name}-mariadb-operator-crds`,
    charts.mariaDbOperatorCrds,
    {},
    { parent, dependsOn: [namespace], retainOnDelete: true },
  );
  return installChart(
    `${name}-mariadb-operator`,
    charts.mariaDbOperator,
    mariaDbOperatorValues(placementOf(cluster.settings)),
    // cert-manager issues the certificate of its webhook.
    { parent, dependsOn: [crds, namespace, cluster.certManager] },
  );
}

/**
 * Creates the Galera cluster, the accounts, the tables and the backups. Objects of the
 * operator depend on it, because they can be deleted only while it runs.
 *
 * @returns dependencies of the name servers
 */
export function createGaleraDatabase(
  name: string,
  { settings, credentials, backupKeys, namespace, operator }: GaleraDatabaseArgs,
  parent: pulumi.Resource,
): readonly pulumi.Resource[] {
  const child = { parent };
  const passwords = databaseAccounts.map(
    (account) =>
      new k8s.core.v1.Secret(
        `${name}-${account}`,
        {
          metadata: {
            name: passwordSecret(account),
            namespace: dnsNamespace,
            // The operator applies a changed password only from Secrets with this label.
            labels: { "k8s.mariadb.com/watch": "" },
          },
          stringData: { [passwordKey]: credentials.databasePasswords[account] },
        },
        { ...child, dependsOn: [namespace] },
      ),
  );
  const spec = mariaDbSpec(settings);
  const customTimeouts = { create: `${rolloutMinutes}m`, update: `${rolloutMinutes}m` };
  const provider = ClusterProvider.of(child);
  const digest = spec.podMetadata.annotations[configHashKey];
  const rollOut = provider && [
    resourceHook(`${name}-galera-rollout`, () =>
      provider.connect((api) => rollOutGalera(api, digest)),
    ),
  ];
  const cluster = operatorObject(
    `${name}-galera`,
    {
      apiVersion,
      kind: "MariaDB",
      name: galeraName,
      namespace: dnsNamespace,
      spec,
      // It stays true after the first start. `Ready` would wait for the pod that the hook must delete.
      awaited: "condition=GaleraConfigured",
    },
    {
      ...child,
      dependsOn: [operator, namespace, ...passwords],
      protect: true,
      customTimeouts,
      // A setting that is changed back does not change the patch below.
      ...(rollOut && { hooks: { afterUpdate: rollOut } }),
    },
  );
  const rollout = new k8s.apps.v1.StatefulSetPatch(
    `${name}-galera-rollout`,
    {
      metadata: {
        name: galeraName,
        namespace: dnsNamespace,
        annotations: {
          "pulumi.com/patchFieldManager": "galera-rollout",
          "pulumi.com/waitFor": JSON.stringify(rolloutConditions(spec)),
        },
      },
    },
    // The operator owns the StatefulSet and deletes it with the `MariaDB` object.
    {
      ...child,
      dependsOn: [cluster],
      retainOnDelete: true,
      customTimeouts,
      // Continues a rollout that failed or was interrupted.
      ...(rollOut && { hooks: { beforeUpdate: rollOut } }),
    },
  );
  const createObject = (
    { kind, name: objectName, spec, awaited }: DatabaseObject,
    dependencies: readonly pulumi.Resource[],
    opts: pulumi.CustomResourceOptions = {},
  ): pulumi.Resource =>
    operatorObject(
      `${name}-${objectName}-${kind.toLowerCase()}`,
      { apiVersion, kind, name: objectName, namespace: dnsNamespace, spec, awaited },
      { ...child, ...opts, dependsOn: [rollout, ...dependencies] },
    );

  // The operator runs a job only once, and it rejects changes to a backup's bucket and schedule.
  const replaceOnChange = { replaceOnChanges: ["spec"], deleteBeforeReplace: true };
  const powerDnsDatabase = createObject(database, [], { protect: true });
  const tables = createObject(schemaJob, [powerDnsDatabase], replaceOnChange);
  const accounts = users.map((user) => createObject(user, []));
  const privileges = grants.map((grant) => createObject(grant, [powerDnsDatabase, ...accounts]));
  const { backup } = settings.dns;
  if (backup !== undefined && backupKeys !== undefined) {
    const keys = new k8s.core.v1.Secret(
      `${name}-backup`,
      {
        metadata: { name: backupSecret.name, namespace: dnsNamespace },
        stringData: {
          [backupSecret.accessKeyId]: backupKeys.backupAccessKeyId,
          [backupSecret.secretKey]: backupKeys.backupSecretKey,
        },
      },
      { ...child, dependsOn: [namespace] },
    );
    const recipient = createRecipient(`${name}-backup`, dnsNamespace, credentials.keys, {
      ...child,
      dependsOn: [namespace],
    });
    new k8s.batch.v1.CronJob(
      `${name}-backup-job`,
      {
        metadata: { name: dnsBackupJob, namespace: dnsNamespace },
        spec: dnsBackupSpec({
          bucket: backup,
          recipients: settings.backup?.recipients,
          image: spec.image,
          site: placementOf(settings).core,
        }),
      },
      { ...child, dependsOn: [keys, recipient, tables, ...privileges] },
    );
  }
  const localService = new k8s.core.v1.Service(
    `${name}-galera-local`,
    {
      metadata: { name: galeraLocal, namespace: dnsNamespace },
      spec: {
        clusterIP: galeraLocalAddress(settings.network.serviceCidr),
        selector: galeraLabels,
        ports: [{ name: "mariadb", port: 3306, targetPort: 3306 }],
        // Only the Galera pod on the client's node, so name servers work while the other nodes are down.
        internalTrafficPolicy: "Local",
        // A Galera node without quorum is not ready, but still answers reads.
        publishNotReadyAddresses: true,
      },
    },
    // The Services of the operator cannot set `internalTrafficPolicy`.
    { ...child, dependsOn: [rollout] },
  );
  return [tables, ...privileges, localService];
}
