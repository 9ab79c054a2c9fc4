import { defaultStorageClass } from "../../../components/hybridCluster/services/defaultStorageClass";
import type { Event } from "../../../base/kubernetes/kinds/builtIn";
import type { PostgresCluster } from "../../../base/kubernetes/kinds/cloudNativePg";
import { databaseLabel } from "../../../platform/backups/model/claimBackups";
import { allowancesOf } from "../../../platform/apps/model/allowances";
import { allowanceLabel } from "../../../config/model/storage/allowanceQuota";
import {
  allowanceKey,
  hetznerClassesOf,
  missingRooms,
} from "../../../config/model/storage/allowances";
import { hcloudStorageClass } from "../../../config/model/storage/volumeClasses";
import { isAllowanceRefusal, lacksQuota, roomOfClaim } from "../../stack/cluster/hetznerClaims";
import { createdAt, findNamed, labelOf, nameOf, namespaceOf } from "../../stack/cluster/objects";
import { afterRestore, recreate, type StatusContext, timeOf, up } from "./context";
import type { Cause } from "./placementCause";
import { type Note, type Problem, type Report, type Subject, subjectsOf } from "./report";

/* A controller reports the refusal of its claim only in an event or a condition, and a quota does not name the key. */

const key = "hybrid:hetznerVolumes";
const cause = "the allowance of volumes at Hetzner refuses its claim";

/** @param namespace of the claim; undefined if it is unknown */
function adviceFor(context: StatusContext, message: string, namespace: string | undefined): string {
  const [, ofPolicy] = /'hybrid-hetzner-.*?\. Fix: ([\w "/<>:,.-]{1,200})/.exec(message) ?? [];
  if (ofPolicy !== undefined) return ofPolicy;
  // The admission policy has found an allowance. Flux deletes its quota together with a namespace that it prunes.
  if (lacksQuota(message)) return `${recreate(context)}, which creates the missing quota of ${key}`;
  const [, storageClass = hcloudStorageClass] = /([\w.-]+)\.storageclass\./.exec(message) ?? [];
  const entry =
    namespace === undefined
      ? `the claim's namespace in ${key}`
      : `${key}.${allowanceKey({ namespace, storageClass })}`;
  return `raise count and totalGiB of ${entry}, or add that entry; then ${up(context)}`;
}

/** CloudNativePG has the refusal only in its log. @returns undefined unless it lacks a claim that no allowance has room for */
export function databaseRefusal(
  context: StatusContext,
  database: PostgresCluster,
): Cause | undefined {
  const { cluster, settings } = context;
  const namespace = namespaceOf(database);
  const { instances = 0, storage } = database.spec ?? {};
  const claims = cluster.in(namespace, "claims");
  const own = claims.filter((claim) => labelOf(claim, databaseLabel) === nameOf(database));
  const storageClassName = storage?.storageClass ?? defaultStorageClass(settings.nodes);
  if (own.length >= instances || !hetznerClassesOf(settings).includes(storageClassName))
    return undefined;
  const resources = { requests: { storage: storage?.size ?? "" } };
  const wanted = roomOfClaim({ metadata: { namespace }, spec: { storageClassName, resources } });
  const used = [
    ...claims.map(roomOfClaim),
    ...Array.from({ length: instances - own.length }, () => wanted),
  ];
  const room = missingRooms(used, allowancesOf(settings)).find(
    (missing) => missing.storageClass === storageClassName,
  );
  if (room === undefined) return undefined;
  const value = `{ count: ${room.count}, totalGiB: ${room.totalGiB} }`;
  return {
    kind: "volume",
    cause,
    next: `set ${key}.${allowanceKey(room)} to ${value}, then ${up(context)}`,
  };
}

/** An object of Flux applies to other namespaces than its own. */
const claimNamespaceOf = ({ kind, namespace, detail = "" }: Problem): string | undefined =>
  kind === "flux" ? /PersistentVolumeClaim\/([a-z0-9-]+)\//.exec(detail)?.[1] : namespace;

const isRefused = ({ detail = "" }: Problem): boolean => isAllowanceRefusal(detail);

/** An event stays for an hour, also after its claim was created or enlarged. */
function isOpenRefusal({ cluster }: StatusContext, event: Event): boolean {
  const { message = "" } = event;
  const [, name] = /persistentvolumeclaims "([^"]+)" is forbidden/.exec(message) ?? [];
  if (name === undefined || !isAllowanceRefusal(message)) return false;
  // Flux has the refusal in its condition, until it succeeds.
  if (event.involvedObject?.apiVersion?.includes(".fluxcd.io/")) return false;
  const claim = findNamed(cluster.in(namespaceOf(event), "claims"), name);
  if (claim === undefined) return true;
  const writes = (claim.metadata?.managedFields ?? []).map(({ time = "" }) => time);
  const second = timeOf(event).slice(0, 19);
  return [createdAt(claim), ...writes].every((time) => time < second);
}

/** For the namespaces in which no problem has the refusal, such as that of an unknown operator. */
function refusalNotes(context: StatusContext, report: Report): readonly Note[] {
  const reported = subjectsOf(report)
    .flatMap(({ problems }) => problems.filter(isRefused))
    .map(claimNamespaceOf);
  const events = context.cluster.lists.warnings.filter((event) => isOpenRefusal(context, event));
  return [...Map.groupBy(events, namespaceOf)]
    .filter(([name]) => !reported.includes(name) && !context.cluster.isOfTenant(name))
    .map(([name, [{ involvedObject, message = "" } = {}]]) => ({
      name,
      kind: "allowance",
      text: `${involvedObject?.kind ?? ""} ${involvedObject?.name ?? ""}: ${cause}`,
      next: adviceFor(afterRestore(context), message, name),
    }));
}

/** A killed restore leaves its labels. */
function liftedNotes(context: StatusContext): readonly Note[] {
  if (context.cluster.lists.namespaces.every((one) => labelOf(one, allowanceLabel) === ""))
    return [];
  const text = `a restore has lifted limits of ${key}`;
  const next = `let the restore end. If it has ended, ${up(afterRestore(context))}`;
  return [{ name: "allowances", kind: "allowance", text, next }];
}

/** Names the key of the allowances wherever one has refused a claim. */
export function withAllowances(context: StatusContext, report: Report): Report {
  const explain = (problem: Problem): Problem =>
    isRefused(problem)
      ? {
          ...problem,
          kind: problem.kind === "flux" ? "flux" : "volume",
          cause,
          next: adviceFor(context, problem.detail ?? "", claimNamespaceOf(problem)),
        }
      : problem;
  const explained = <Own extends Subject>(subjects: readonly Own[]): readonly Own[] =>
    subjects.map((subject) => ({ ...subject, problems: subject.problems.map(explain) }));
  return {
    ...report,
    platform: explained(report.platform),
    applications: explained(report.applications),
    flux: explained(report.flux),
    objects: explained(report.objects),
    notes: [...report.notes, ...refusalNotes(context, report), ...liftedNotes(context)],
  };
}
