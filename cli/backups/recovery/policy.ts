import { accountName } from "../../../platform/backups/components/claims/access";
import { backupLabel } from "../../../platform/backups/components/names";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { databaseLabel } from "../../../platform/backups/model/claimBackups";
import { coreNamespaces } from "../../../config/model/cluster/installedParts";
import { objectsJob } from "../../../platform/backups/model/objects";
import { recordName, recordNamespace } from "../../../config/run/restoreRun";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import {
  admissionPolicy,
  cel,
  isAmong,
  type Refusal,
} from "../../../base/kubernetes/admissionPolicy";
import { tenantAccount } from "../../../platform/features/gitops/requests";
import type { DataContext } from "../loss/loss";
import { apply, manifestOf } from "../loss/manifest";
import { RestoreRecord, steps, type Waiting } from "../loss/record";
import { checksumOf } from "../../base/files/checksum";
import { waitUntil } from "../../stack/cluster/waits";
import { claimPolicy } from "./offeredDisks";

/* The admission policy that keeps pods, backups and Flux from data that is not back. It outlasts a killed command. */

const [backupKey = ""] = Object.keys(backupLabel);
const probeName = `${recordName}-probe`;

/** Elsewhere, only the pods that mount a lost claim wait: the namespace can be `default` or `kube-system`. */
export const waitsAsWhole = ({ parts, stores, exportsOf }: Waiting): boolean =>
  stores.length > 0 ||
  exportsOf !== undefined ||
  parts.some(({ kind, isShared }) => kind !== "claim" || isShared);

const mounts = (claims: readonly string[], spec = "spec"): string =>
  `dyn(object).${spec}.?volumes.orValue([]).exists(v, has(v.persistentVolumeClaim)
    && ${isAmong("variables.ns + '/' + v.persistentVolumeClaim.claimName", claims)})`;

const refusal = (when: string, what: string): Refusal => ({
  when,
  message: cel(`${what}. Fix: let 'hybrid restore' end, or run it again`),
});

function refusalsOf(record: RestoreRecord): readonly Refusal[] {
  const { waiting, stores, differing, held } = record;
  const isIn = (some: readonly Waiting[]): string =>
    isAmong(
      "variables.ns",
      some.map(({ name }) => name),
    );
  const isHeld = isIn(waiting.filter(waitsAsWhole));
  const claims = waiting.flatMap(({ name, parts }) =>
    parts.flatMap((part) => (part.name ? `${name}/${part.name}` : [])),
  );
  const jobs = [
    `${backupNamespace}/${objectsJob}`,
    ...stores.map(({ job }) => job),
    ...waiting.flatMap((namespace) => namespace.jobs),
  ];
  const isJob = (name: string): string => isAmong(`variables.ns + '/' + ${name}`, jobs);
  const isBackup = `variables.kind == '/Pod' && ${isIn(waiting)}
      && request.userInfo.username == 'system:serviceaccount:${backupNamespace}:${accountName}'
    || variables.kind == 'batch/Job'
      && object.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'CronJob' && (${isHeld} || ${isJob("o.name")}))
    || variables.kind == 'postgresql.cnpg.io/Backup' && ${isJob("dyn(object).spec.cluster.name")}`;
  // In a namespace of the platform, only the pods of a held claim wait.
  const onHold = held.filter((name) => !["default", ...coreNamespaces].includes(name));
  const isOnHold = (spec: string): string =>
    `(${isAmong("variables.ns", onHold)} || ${mounts(onHold, spec)})`;
  const isFlux = `request.userInfo.username.matches('^system:serviceaccount:(flux-system:kustomize-controller|[^:]+:${tenantAccount})$')
    && !(request.kind.kind in ['Lease', 'Event'])`;
  return [
    refusal(
      `variables.kind == '/Pod' && (${isHeld} || ${mounts(claims)})
        && !object.metadata.?labels.orValue({}).exists(key, key in ${cel([backupKey, databaseLabel])})`,
      "its data is not restored yet",
    ),
    refusal(
      `variables.kind == '/Pod' && ${mounts(differing)}
        || variables.kind == 'batch/Job' && ${mounts(differing, "spec.template.spec")}`,
      "its claim lacks its surviving disk",
    ),
    refusal(
      `variables.kind == '/Pod' && ${isOnHold("spec")}
        || variables.kind == 'batch/Job' && ${isOnHold("spec.template.spec")}`,
      "it waits for a silent node, or for the choice of its disk",
    ),
    refusal(isBackup, "this job waits, because its data is not restored yet"),
    ...(record.has(steps.flux)
      ? []
      : [refusal(isFlux, "Flux waits until the claims are restored")]),
  ];
}

/** The API server loads a policy with a delay. @returns what the one in force says to the probe */
async function answerToProbe({ cluster }: DataContext): Promise<string> {
  const path = `/api/v1/namespaces/${recordNamespace}/configmaps`;
  try {
    await cluster.ask({
      method: "POST",
      path,
      query: { dryRun: "All" },
      body: { metadata: { name: probeName } },
    });
    return "";
  } catch (error) {
    if (error instanceof ApiError && error.status === 403) return error.message;
    throw error;
  }
}

/** Makes the policy agree with the record, and waits until it is in force. Without waiting data, it is deleted. */
export async function enforce(context: DataContext, record: RestoreRecord): Promise<void> {
  const [refusals, { isDataBack }] = [refusalsOf(record), record];
  const revision = checksumOf(JSON.stringify(refusals));
  const objects = admissionPolicy({
    name: recordName,
    resources: [{ group: "*", resources: ["*"] }],
    operations: ["CREATE"],
    variables: {
      ns: "request.?namespace.orValue('')",
      kind: "request.kind.group + '/' + request.kind.kind",
    },
    refusals: [
      ...refusals,
      { when: `request.?name.orValue('') == '${probeName}'`, message: cel(revision) },
    ],
  });
  const lasting = record.recovery.volumes.length > 0 ? claimPolicy : [];
  for (const object of [...lasting, ...objects]) {
    const resource = `${object.kind.toLowerCase().replace(/y$/, "ie")}s`;
    const manifest = manifestOf(object, resource);
    const isOver = isDataBack && objects.includes(object);
    await (isOver ? context.cluster.remove(manifest.path) : apply(context, manifest));
  }
  const isInForce = async (): Promise<boolean> => {
    const answer = await answerToProbe(context);
    return isDataBack ? !answer.includes(`'${recordName}'`) : answer.includes(revision);
  };
  await waitUntil(
    context,
    isInForce,
    `the API server to load the admission policy ${recordName}`,
    "run the command again",
  );
}
