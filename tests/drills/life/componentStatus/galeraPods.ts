import { mariaDbSpec } from "../../../../components/galeraDns/mariaDb";
import { dnsNamespace, galeraLabels, galeraName } from "../../../../components/galeraDns/names";
import type { JsonObject } from "../../../../base/json";
import { settings } from "../../../support/settings";
import type { Image } from "../../grounds/realNode/images";
import { mariaDbImage } from "../../grounds/realNode/pods/mariaDbImage";

/*
 * No registry has mariadb-operator. These objects are a model of its StatefulSet: with the program's command, options
 * and probes, and with queries in place of the operator's agent. Nothing recovers a cluster whose pods are all down.
 */

const production = settings();
/** The release is that of Debian 12. */
const spec = mariaDbSpec({
  ...production,
  dns: {
    ...production.dns,
    versions: { ...production.dns.versions, mariaDb: "10.11.15" },
    galera: { ...production.dns.galera, gcacheMiB: 16 },
  },
});

const entryPoint = `#!/bin/bash
if [ "$HOSTNAME" = ${galeraName}-0 ] && [ ! -d /var/lib/mysql/mysql ]; then
  mariadb-install-db --auth-root-authentication-method=normal --skip-test-db --wsrep-on=OFF >/dev/null
  set -- "$@" --wsrep-new-cluster
fi
exec "$@" --wsrep-node-name="$HOSTNAME" --wsrep-node-address="$POD_IP"
`;

export const galeraImage: Image = mariaDbImage(spec.image, entryPoint);

const internal = `${galeraName}-internal`;
const peers = [0, 1, 2].map((index) => `${galeraName}-${index}.${internal}`);
const providerOptions = Object.entries(spec.galera.providerOptions).map((pair) => pair.join("="));

const configuration = `${spec.myCnf}
datadir=/var/lib/mysql
binlog_format=ROW
innodb_log_file_size=16M
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options="${providerOptions.join(";")}"
wsrep_cluster_address=gcomm://${peers.join()}
wsrep_sst_method=${spec.galera.sst}
wsrep_sst_auth=root:
`;

const has = (name: string, values: string): string =>
  `mariadb -N -uroot -e "SHOW STATUS LIKE 'wsrep_${name}'" | grep -qE '\\s(${values})'`;
const isPrimary = has("cluster_status", "Primary");
const probing = (script: string): JsonObject => ({ exec: { command: ["bash", "-c", script] } });

/** One pod on each node. */
export const apartBy = (matchLabels: JsonObject): JsonObject => ({
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels } },
    ],
  },
});

const { httpGet: _agent, ...startupProbe } = spec.startupProbe;

const podSpec: JsonObject = {
  affinity: apartBy(galeraLabels),
  tolerations: spec.tolerations.map((toleration) => ({ ...toleration })),
  securityContext: { runAsUser: 999, runAsGroup: 999, fsGroup: 999 },
  containers: [
    {
      name: "mariadb",
      image: spec.image,
      command: spec.command,
      env: [{ name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } }],
      startupProbe: { ...startupProbe, ...probing(isPrimary) },
      livenessProbe: { ...spec.livenessProbe },
      readinessProbe: {
        ...spec.readinessProbe,
        ...probing(`${isPrimary} && ${has("local_state_comment", "Synced|Donor")}`),
      },
      volumeMounts: [
        { name: "storage", mountPath: "/var/lib/mysql" },
        { name: "config", mountPath: "/etc/mysql/mariadb.conf.d" },
      ],
    },
    { name: "agent", image: spec.image, command: ["sh", "-c", "trap exit TERM; sleep 1d & wait"] },
  ],
  volumes: [{ name: "config", configMap: { name: galeraName } }],
};

const metadata = { name: galeraName, namespace: dnsNamespace };

export const galeraObjects: readonly JsonObject[] = [
  { apiVersion: "v1", kind: "Namespace", metadata: { name: dnsNamespace } },
  { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "galera.cnf": configuration } },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { ...metadata, name: internal },
    spec: { clusterIP: "None", selector: galeraLabels, publishNotReadyAddresses: true },
  },
  {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata,
    spec: {
      // The operator lets one pod join after the other, and so does the drill.
      replicas: 1,
      serviceName: internal,
      podManagementPolicy: "Parallel",
      selector: { matchLabels: galeraLabels },
      template: { metadata: { labels: galeraLabels }, spec: podSpec },
      volumeClaimTemplates: [
        {
          metadata: { name: "storage" },
          spec: {
            accessModes: ["ReadWriteOnce"],
            storageClassName: spec.storage.storageClassName,
            resources: { requests: { storage: spec.storage.size } },
          },
        },
      ],
    },
  },
];
