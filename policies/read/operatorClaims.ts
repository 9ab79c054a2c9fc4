import { elementReaders, lazyRecord, toText, valueAt } from "../../base/values";
import type { KubernetesObject } from "./kubernetesObjects";
import type { ClaimSpec } from "./workloadTypes";

/* The claims that the operators of the platform create. */

export const replicasIn = (value: unknown): number => (typeof value === "number" ? value : 1);

const specOf = (template: unknown, size: () => unknown, storageClass?: () => unknown): unknown =>
  lazyRecord({
    storageClassName: () => storageClass?.() ?? valueAt(template, "storageClassName"),
    accessModes: () => ["ReadWriteOnce"],
    resources: () => ({ requests: { storage: size() } }),
  });

const sizeOf = (template: unknown): unknown =>
  valueAt(template, "resources", "requests", "storage");

/** The short keys override the template. */
function ofStorage(storage: unknown, templateKey: string, classKey: string): unknown {
  if (!storage) return undefined;
  const template = valueAt(storage, templateKey);
  const size = (): unknown => valueAt(storage, "size") ?? sizeOf(template);
  const storageClass = (): unknown => {
    const name = valueAt(storage, classKey);
    // mariadb-operator takes "" for no value.
    const isUnset = classKey === "storageClassName" && name === "";
    return isUnset ? undefined : name;
  };
  return specOf(template, size, storageClass);
}

/** The volume for the configuration of Galera or MaxScale. */
function ofConfig(owner: unknown): unknown {
  if (valueAt(owner, "config", "reuseStorageVolume") === true) return undefined;
  const template = valueAt(owner, "config", "volumeClaimTemplate");
  return specOf(template, () => sizeOf(template) ?? "100Mi");
}

function ofPostgres(spec: unknown): readonly ClaimSpec[] {
  const count = replicasIn(valueAt(spec, "instances"));
  const claim = (name: string, owner: unknown, key = "storage"): ClaimSpec => ({
    count,
    name,
    spec: ofStorage(valueAt(owner, key), "pvcTemplate", "storageClass"),
    classKey: `spec.${key}.storageClass`,
  });
  const scratch = valueAt(spec, "ephemeralVolumeSource", "volumeClaimTemplate", "spec");
  return [
    claim("storage", spec),
    claim("wal", spec, "walStorage"),
    ...elementReaders(valueAt(spec, "tablespaces")).map((read) =>
      claim(`tablespace ${toText(valueAt(read(), "name"))}`, read()),
    ),
    { count, name: "scratch", spec: scratch, isEphemeral: true },
  ];
}

const ofJob = (spec: unknown): readonly ClaimSpec[] =>
  ["storage", "stagingStorage"].map((name) => ({
    name,
    count: 1,
    spec: valueAt(spec, name, "persistentVolumeClaim"),
  }));

const ofMaxScale = (spec: unknown): readonly ClaimSpec[] => [
  { name: "config", count: replicasIn(valueAt(spec, "replicas")), spec: ofConfig(spec) },
];

/** Of several kinds of storage, Prometheus Operator takes the first. */
function ofMonitoring(spec: unknown): readonly ClaimSpec[] {
  const at = (...keys: readonly string[]): unknown => valueAt(spec, "storage", ...keys);
  const scratch = at("ephemeral", "volumeClaimTemplate", "spec");
  const count = replicasIn(valueAt(spec, "replicas")) * replicasIn(valueAt(spec, "shards"));
  const claim = at("emptyDir") ? undefined : (scratch ?? at("volumeClaimTemplate", "spec"));
  return [{ name: "data", count, spec: claim, isEphemeral: Boolean(scratch) }];
}

function ofMariaDb(spec: unknown): readonly ClaimSpec[] {
  const count = replicasIn(valueAt(spec, "replicas"));
  const stated = valueAt(spec, "storage");
  const storage = stated === undefined ? {} : stated;
  const galera = valueAt(spec, "galera");
  const data = ofStorage(storage, "volumeClaimTemplate", "storageClassName");
  return [
    { name: "storage", count, spec: valueAt(storage, "ephemeral") !== true && data },
    { name: "galera", count, spec: valueAt(galera, "enabled") && ofConfig(galera) },
    ...(valueAt(spec, "maxScale", "enabled") ? ofMaxScale(valueAt(spec, "maxScale")) : []),
    ...ofJob(valueAt(spec, "bootstrapFrom")),
    ...elementReaders(valueAt(spec, "volumes")).map((read) => ({
      name: toText(valueAt(read(), "name")),
      count,
      spec: valueAt(read(), "ephemeral", "volumeClaimTemplate"),
      isEphemeral: true,
    })),
  ];
}

const readers: Readonly<Record<string, (spec: unknown) => readonly ClaimSpec[]>> = {
  "Cluster.postgresql.cnpg.io": ofPostgres,
  "MariaDB.k8s.mariadb.com": ofMariaDb,
  "MaxScale.k8s.mariadb.com": ofMaxScale,
  "Prometheus.monitoring.coreos.com": ofMonitoring,
  "Alertmanager.monitoring.coreos.com": ofMonitoring,
  "Backup.k8s.mariadb.com": ofJob,
  "PhysicalBackup.k8s.mariadb.com": ofJob,
  "Restore.k8s.mariadb.com": ofJob,
};

/** Undefined for any other kind. */
export const operatorClaims = (manifest: KubernetesObject): readonly ClaimSpec[] | undefined =>
  readers[`${manifest.kind}.${manifest.group}`]?.(valueAt(manifest.object, "spec")).filter(
    ({ spec }) => spec,
  );

/** The claim with the data of a database. */
export const dataClaims = (manifest: KubernetesObject): readonly ClaimSpec[] =>
  operatorClaims(manifest)?.filter(({ name }) => name === "storage") ?? [];
