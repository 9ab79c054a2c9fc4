import { dnsNamespace } from "../../../components/galeraDns/names";
import { ApiError, isNotFound } from "../../../components/shared/kubernetes/connection";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import { objectsAt } from "../../../base/json";
import type { ApiGroup } from "../../../base/kubernetes/kinds/builtIn";
import type { ExternalSecret } from "../../../base/kubernetes/kinds/externalSecrets";
import type { Condition, KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { createdAt, isDeleted, nameOf, namespaceOf } from "../../stack/cluster/objects";
import type { ClusterReader } from "../pods/podReport";
import { galeraLacksPod } from "./components/galera";
import { lastWarningText, type StatusContext, up } from "./context";
import { type Reader, readers } from "./operatorKinds";
import { settlingSeconds } from "./starting";
import type { ObjectStatus, Problem, Report } from "./report";
import { sealedSecretAdvice, sealedSecretsResource, tenantSealingNotes } from "./sealedSecrets";

interface Listed {
  /** As kubectl names it, with its group. */
  readonly resource: string;
  readonly reader: Reader;
  readonly objects: readonly KubernetesObject[];
  readonly error?: ApiError;
}

/** One request for the API groups, and one for each kind that the cluster serves. A role gets 403 for the others too. */
export async function readOperators(api: Pick<ClusterReader, "ask">): Promise<readonly Listed[]> {
  const discovery = await api.ask({ method: "GET", path: "/apis" });
  const groups: readonly ApiGroup[] = objectsAt(discovery, "groups");
  const served = groups
    .flatMap(({ versions }) => versions ?? [])
    .map(({ groupVersion }) => groupVersion ?? "");
  const lists = served.flatMap((version) =>
    Object.entries(readers[version] ?? {}).map(async ([plural, reader]): Promise<Listed> => {
      const kind = { resource: `${plural}.${version.replace(/\/.*/, "")}`, reader };
      try {
        const list = await api.ask({ method: "GET", path: `/apis/${version}/${plural}` });
        return { ...kind, objects: objectsAt(list, "items") };
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        return { ...kind, objects: [], ...(!isNotFound(error) && { error }) };
      }
    }),
  );
  return Promise.all(lists);
}

const synchronize = "force a synchronization (docs/runbooks/vault.md#force-a-synchronization)";

function adviceFor(
  context: StatusContext,
  resource: string,
  object: KubernetesObject,
  fault: Condition,
) {
  const [namespace, message] = [namespaceOf(object), fault.message ?? ""];
  if (resource === sealedSecretsResource) return sealedSecretAdvice(object, message);
  if (resource.endsWith(".external-secrets.io")) {
    // The condition has a general text, and the event the response of Vault.
    const detail = lastWarningText(context.cluster, object) || message;
    const cause = "it is not synchronized with Vault, so changed and revoked secrets do not arrive";
    const repair = namespace ? "correct the secret in Vault" : "unseal or repair Vault";
    return { kind: "secret", cause, detail, next: `${repair}, then ${synchronize}` } as const;
  }
  if (resource.endsWith(".dns.cav.enablers.ob")) {
    const cause = "PowerDNS has not confirmed it, and may serve other records";
    return { kind: "dns", cause, detail: message, next: up(context) } as const;
  }
  const next = `kubectl${namespace && ` -n ${namespace}`} describe ${resource} ${nameOf(object)}`;
  const detail = message || fault.reason;
  return { kind: "operator", cause: "its operator has not applied it", detail, next } as const;
}

function judgeObject(
  context: StatusContext,
  list: Listed,
  object: KubernetesObject,
): readonly ObjectStatus[] {
  const { cluster } = context;
  const fault = isDeleted(object) ? undefined : list.reader(object, context);
  if (fault === undefined) return [];
  const namespace = namespaceOf(object);
  // An operator can write the time of its last attempt into a failed condition.
  const since = fault.status === "Unknown" ? fault.lastTransitionTime : createdAt(object);
  const state = cluster.secondsSince(since) < settlingSeconds ? "starting" : "degraded";
  const problem: Problem = {
    ...adviceFor(context, list.resource, object, fault),
    state,
    ...(namespace && { namespace }),
  };
  const name = `${object.kind ?? ""} ${namespace && `${namespace}/`}${nameOf(object)}`;
  const source = cluster.isOfTenant(namespace) ? "tenant" : "cluster";
  return [{ name, source, state, problems: [problem] }];
}

/** Adds the objects whose operator reports a failure. */
export function withOperators(
  context: StatusContext,
  report: Report,
  lists: readonly Listed[],
): Report {
  const failedStores = lists
    .filter(({ resource }) => resource.startsWith("clustersecretstores."))
    .flatMap(({ objects }) => objects.filter((store) => !isReady(store)).map(nameOf));
  const hasGaleraProblem = galeraLacksPod(context.cluster);
  const followsGalera = ({ resource }: Listed, object: KubernetesObject): boolean =>
    hasGaleraProblem &&
    resource.endsWith(".k8s.mariadb.com") &&
    namespaceOf(object) === dnsNamespace;
  const followsStore = ({ spec }: ExternalSecret): boolean =>
    failedStores.includes(spec?.secretStoreRef?.name ?? "");
  const judgeList = (list: Listed): readonly ObjectStatus[] =>
    list.objects
      .filter((object) => !followsGalera(list, object) && !followsStore(object))
      .flatMap((object) => judgeObject(context, list, object));
  const sealed = lists.filter(({ resource }) => resource === sealedSecretsResource);
  const forbidden = lists
    .filter(({ error }) => error?.status === 403)
    .map(({ resource }) => resource);
  const note = {
    name: "operators",
    kind: "role",
    text: `not checked, because your role may not list ${forbidden.join(", ")}`,
    next: "run 'hybrid status' as the administrator",
  } as const;
  const failed = lists.flatMap(({ resource, error }) =>
    error && error.status !== 403 ? [`${resource}: ${error.message}`] : [],
  );
  return {
    ...report,
    objects: [...report.objects, ...lists.flatMap(judgeList)],
    notes: [
      ...report.notes,
      ...tenantSealingNotes(sealed.flatMap(judgeList)),
      ...(forbidden.length > 0 ? [note] : []),
    ],
    unread: [...report.unread, ...failed],
  };
}
