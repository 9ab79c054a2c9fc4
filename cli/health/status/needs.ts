import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import type { HttpRoute } from "../../../base/kubernetes/kinds/gatewayApi";
import type { Condition, KubernetesObject } from "../../../base/kubernetes/kinds/live";
import type { App } from "../../../platform/apps/model/app";
import { serviceOf } from "../../../platform/apps/model/external";
import { portsOf, publishedPortsOf } from "../../../config/model/network/ports";
import {
  gatewayName,
  gatewayNamespace,
  terminatesTls,
} from "../../../config/model/network/gatewayListeners";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { scalesToZero } from "../../../platform/apps/model/scaleToZero";
import {
  claimNamesOf,
  conditionOf,
  findNamed,
  isActive,
  isDeleted,
  nameOf,
  namespaceOf,
  phaseOf,
  requestedSize,
} from "../../stack/cluster/objects";
import { deployOr, lastWarning, recreate, type StatusContext } from "./context";
import { settlingSeconds, startingCause } from "./starting";
import type { Problem, State } from "./report";
import type { ListName } from "./snapshot";
import { healthOf, workloadsIn } from "./workloads";

/* The objects that an application needs besides its pods: the way in, the storage and the database. */

/** Whether an object is known to be absent. */
const lacks = ({ cluster }: StatusContext, list: ListName, namespace: string, name: string) =>
  cluster.unread[list] === undefined &&
  !cluster.in(namespace, list).some((object) => nameOf(object) === name);

const gone = (context: StatusContext, what: string, state: State = "down"): Problem => ({
  kind: "route",
  state,
  cause: `the cluster lacks ${what}`,
  next: recreate(context),
});

/** The status of an object of the Gateway API, of a listener, or of a route at one parent. */
interface Acceptance {
  readonly conditions?: readonly Condition[];
}

function refusals(
  { cluster, stack }: StatusContext,
  what: string,
  object: KubernetesObject | undefined,
  statuses: readonly (Acceptance | undefined)[],
  state: State = "down",
): readonly Problem[] {
  const isRefusal = ({ type, status }: Condition): boolean =>
    (type === "Accepted" || type === "ResolvedRefs") && status === "False";
  const isCurrent = ({ observedGeneration }: Condition): boolean =>
    (observedGeneration ?? 0) === (object?.metadata?.generation ?? 0);
  return statuses
    .flatMap((status) => status?.conditions ?? [])
    .filter((condition) => isRefusal(condition) && isCurrent(condition))
    .map(({ lastTransitionTime, message }) => ({
      kind: "route",
      // Cilium needs a moment for a new object.
      state: cluster.secondsSince(lastTransitionTime) < settlingSeconds ? "starting" : state,
      cause: `Cilium does not accept ${what}`,
      detail: message ?? "",
      next: `hybrid verify --stack ${stack} --only https`,
    }));
}

function gatewayProblems(context: StatusContext, listeners: readonly string[]): readonly Problem[] {
  const { cluster, settings } = context;
  if (lacks(context, "gateways", gatewayNamespace, gatewayName))
    return [gone(context, "the Gateway")];
  const gateway = findNamed(cluster.in(gatewayNamespace, "gateways"), gatewayName);
  if (gateway === undefined) return [];
  const className = gateway.spec?.gatewayClassName ?? "";
  if (lacks(context, "gatewayClasses", "", className)) {
    const next = deployOr(context, "helm -n kube-system rollback cilium <its last revision>");
    return [{ ...gone(context, "the GatewayClass of Cilium"), next }];
  }
  const isOwn = ({ name }: { readonly name?: string }): boolean => listeners.includes(name ?? "");
  const stated = gateway.spec?.listeners?.filter(isOwn) ?? [];
  if (stated.length < listeners.length) return [gone(context, "its listener of the Gateway")];
  const listenerStatuses = gateway.status?.listeners?.filter(isOwn) ?? [];
  const gatewayClass = findNamed(cluster.lists.gatewayClasses, className);
  const [redirectName, redirect] = [`${gatewayName}-redirect`, "the redirect from HTTP to HTTPS"];
  const lacksRedirect =
    terminatesTls(settings.gateway) && lacks(context, "routes", gatewayNamespace, redirectName);
  const route = findNamed(cluster.in(gatewayNamespace, "routes"), redirectName);
  return [
    ...refusals(context, "the GatewayClass", gatewayClass, [gatewayClass?.status]),
    ...refusals(context, "the Gateway", gateway, [gateway.status]),
    ...refusals(context, "its listener of the Gateway", gateway, listenerStatuses),
    ...(lacksRedirect ? [gone(context, redirect, "degraded")] : []),
    ...refusals(context, redirect, route, route?.status?.parents ?? [], "degraded"),
  ];
}

/** The names of the Services that a route leads to, and that the cluster lacks. */
const missingBackends = (context: StatusContext, route: HttpRoute): readonly string[] =>
  (route.spec?.rules ?? [])
    .flatMap((rule) => rule.backendRefs ?? [])
    .filter(({ kind }) => (kind ?? "Service") === "Service")
    .filter(({ namespace, name }) =>
      lacks(context, "services", namespace ?? namespaceOf(route), name ?? ""),
    )
    .map(({ name }) => name ?? "");

/**
 * Follows each route of a namespace from the Gateway to its Services.
 *
 * @param awaitsCertificate a listener is refused until then, which is no further problem
 */
export function wayInProblems(
  context: StatusContext,
  namespace: string,
  awaitsCertificate: boolean,
): readonly Problem[] {
  return context.cluster.in(namespace, "routes").flatMap((route) => {
    const parents = (route.spec?.parentRefs ?? []).filter(
      (parent) => parent.name === gatewayName && parent.namespace === gatewayNamespace,
    );
    if (parents.length === 0) return [];
    const listeners = new Set(parents.map(({ sectionName }) => sectionName ?? "").filter(Boolean));
    const problems = [
      ...gatewayProblems(context, [...listeners]),
      ...missingBackends(context, route).map((name) => gone(context, `its Service ${name}`)),
    ];
    const all =
      problems.length > 0
        ? problems
        : refusals(context, "its route", route, route.status?.parents ?? []);
    return all.filter(({ detail }) => !awaitsCertificate || detail === undefined);
  });
}

/** The Services of an entry that a client reaches without a route. */
export function servicesOf(app: App): readonly string[] {
  if (scalesToZero(app) || (app.port === undefined && portsOf(app).length === 0)) return [];
  const published = `${app.name}-${isHomeOnly(app) ? "home" : "public"}`;
  return [serviceOf(app), ...(publishedPortsOf(app).length > 0 ? [published] : [])];
}

export function networkProblems(context: StatusContext, app: App): readonly Problem[] {
  const { name } = app;
  // A cluster without any has no Cilium.
  const isOpen =
    context.cluster.lists.policies.length > 0 && lacks(context, "policies", name, name);
  return [
    ...servicesOf(app)
      .filter((service) => lacks(context, "services", name, service))
      .map((service) => gone(context, `its Service ${service}`)),
    ...(isOpen ? [gone(context, "its network policy", "degraded")] : []),
  ];
}

export function storageProblems(context: StatusContext, namespace: string): readonly Problem[] {
  const { cluster } = context;
  return cluster.in(namespace, "claims").flatMap((claim): readonly Problem[] => {
    const name = nameOf(claim);
    const common = { kind: "volume", state: "degraded", namespace } as const;
    const runbook = "docs/operate/everyday.md#volumes";
    if (phaseOf(claim) === "Lost") {
      const cause = `the disk of its volume ${name} is no longer in the cluster`;
      return [{ ...common, state: "down", cause, next: `see ${runbook}` }];
    }
    const isUsed = (pod: Pod): boolean => isActive(pod) && claimNamesOf(pod).includes(name);
    if (isDeleted(claim) && cluster.in(namespace, "pods").some(isUsed)) {
      const cause = `its volume ${name} is deleted as soon as its pod ends`;
      return [
        {
          ...common,
          cause,
          next: `at once: hybrid backup${context.entry ? ` ${namespace}` : ""}. Then ${runbook}`,
        },
      ];
    }
    const wanted = requestedSize(claim);
    const size = claim.status?.capacity?.["storage"] ?? "";
    const isResizing = conditionOf(claim, "Resizing") !== undefined;
    const failure =
      conditionOf(claim, "ControllerResizeError") ??
      conditionOf(claim, "NodeResizeError") ??
      (isResizing ? lastWarning(cluster, claim, ["VolumeResizeFailed"]) : undefined);
    if (failure === undefined) return [];
    const cause = `its volume ${name} does not grow from ${size} to ${wanted}`;
    const next =
      "make room in its datastore, or raise the limit at Hetzner. Kubernetes tries again";
    return [{ ...common, cause, detail: failure.message, next }];
  });
}

export function databaseProblems(context: StatusContext, app: App): readonly Problem[] {
  const database = findNamed(context.cluster.lists.appDatabases, app.name);
  if (database === undefined) return [];
  const [namespace, server] = [namespaceOf(database), database.spec?.cluster?.name];
  const own = workloadsIn(context.cluster, namespace).filter(
    ({ kind, name }) => kind === "Cluster" && name === server,
  );
  const { readyPods, state } = healthOf({ ...context, appName: undefined }, own);
  const common = { kind: "database", state: "down", namespace } as const;
  if (readyPods === 0 && state === "starting")
    return [{ ...startingCause("its database starts"), state }];
  if (readyPods === 0) {
    const next = "repair postgres first. 'hybrid status' names its cause";
    return [{ ...common, cause: "its database does not run", next }];
  }
  if (database.status?.applied !== false) return [];
  const cause = "PostgreSQL has not applied the settings of its database";
  const next =
    "correct 'database' of the application in hybrid:apps (docs/applications/data.md#postgresql)";
  return [{ ...common, state: "degraded", cause, detail: database.status.message, next }];
}
