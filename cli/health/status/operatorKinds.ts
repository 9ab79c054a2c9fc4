import type {
  PostgresDatabase,
  PostgresRole,
  ScheduledBackup,
} from "../../../base/kubernetes/kinds/cloudNativePg";
import type { ExpansionTemplate } from "../../../base/kubernetes/kinds/gatekeeper";
import type {
  Condition,
  KubernetesObject,
  ObjectWithConditions,
} from "../../../base/kubernetes/kinds/live";
import type { PowerDnsObject } from "../../../base/kubernetes/kinds/powerDnsOperator";
import type { TalosServiceAccount } from "../../../base/kubernetes/kinds/talos";
import { resolvedAppsOf } from "../../../platform/apps/model/resolved";
import { gatewayNamespace } from "../../../config/model/network/gatewayListeners";
import { homeNamespace } from "../../../config/model/network/appAccess";
import { conditionOf, nameOf, namespaceOf } from "../../stack/cluster/objects";
import type { StatusContext } from "./context";

/* How the operator of each kind reports a failure. A test fails for a kind of the program that is not listed. */

/** Finds the condition that reports a fault, or gives another field the form of one. */
export type Reader = (object: KubernetesObject, context: StatusContext) => Condition | undefined;

const unless =
  (...types: readonly string[]): Reader =>
  (object: ObjectWithConditions) =>
    object.status?.conditions?.find(
      ({ type, status }) => types.includes(type ?? "") && status !== "True",
    );

const when =
  (pattern: RegExp): Reader =>
  (object: ObjectWithConditions) =>
    object.status?.conditions?.find(
      ({ type, status }) => pattern.test(type ?? "") && status === "True",
    );

const asFault = (message: string | undefined): Condition | undefined =>
  message ? { message } : undefined;

const ready = unless("Ready");

const applied: Reader = ({ status }: PostgresDatabase | PostgresRole) =>
  status?.applied === false ? status : undefined;

/** A record that PowerDNS has refused has no condition. */
const synced: Reader = (object: PowerDnsObject, context) => {
  if (!object.status || object.status.syncStatus === "Succeeded") return undefined;
  return unless("Available")(object, context) ?? {};
};

/** A failed Job is `Complete` too, and a running or scheduled one is not. */
const succeeded: Reader = (object: ObjectWithConditions) => {
  const complete = conditionOf(object, "Complete");
  return complete?.reason?.endsWith("Failed") ? complete : undefined;
};

/** By API version and resource. */
export const readers: Readonly<Record<string, Readonly<Record<string, Reader>>>> = {
  "external-secrets.io/v1": { clustersecretstores: ready, externalsecrets: ready },
  "external-secrets.io/v1alpha1": { pushsecrets: ready },
  "bitnami.com/v1alpha1": { sealedsecrets: unless("Synced") },
  "dns.cav.enablers.ob/v1alpha2": {
    clusterzones: synced,
    clusterrrsets: synced,
  },
  "k8s.mariadb.com/v1alpha1": {
    mariadbs: ready,
    databases: ready,
    users: ready,
    grants: ready,
    sqljobs: succeeded,
    physicalbackups: succeeded,
  },
  "cert-manager.io/v1": {
    clusterissuers: ready,
    issuers: ready,
    // The others are judged with their host names.
    certificates: (object, context) =>
      [gatewayNamespace, homeNamespace].includes(namespaceOf(object))
        ? undefined
        : ready(object, context),
  },
  "cilium.io/v2": {
    ciliumnetworkpolicies: unless("Valid"),
    ciliumclusterwidenetworkpolicies: unless("Valid"),
    ciliumloadbalancerippools: when(/\/PoolConflict$/),
  },
  "cilium.io/v2alpha1": { ciliuml2announcementpolicies: when(/\/bad-/) },
  "talos.dev/v1alpha1": {
    serviceaccounts: ({ status }: TalosServiceAccount) => asFault(status?.failureReason),
  },
  "postgresql.cnpg.io/v1": {
    // That of an application is judged with it.
    databases: (object, context) =>
      resolvedAppsOf(context.settings).some(({ app }) => app.name === nameOf(object))
        ? undefined
        : applied(object, context),
    databaseroles: applied,
    scheduledbackups: ({ status }: ScheduledBackup) => asFault(status?.error),
  },
  "monitoring.coreos.com/v1": { prometheuses: unless("Reconciled") },
  "operator.knative.dev/v1beta1": { knativeservings: ready, knativeeventings: ready },
  "serving.knative.dev/v1beta1": { domainmappings: ready },
  "eventing.knative.dev/v1": { brokers: ready, triggers: ready },
  "sources.knative.dev/v1": { pingsources: ready },
  "pkg.crossplane.io/v1": {
    providers: unless("Installed", "Healthy"),
    functions: unless("Installed", "Healthy"),
  },
  "apiextensions.crossplane.io/v2": { compositeresourcedefinitions: unless("Established") },
  "apiextensions.crossplane.io/v1alpha1": { managedresourceactivationpolicies: unless("Healthy") },
  "expansion.gatekeeper.sh/v1beta1": {
    expansiontemplate: ({ status }: ExpansionTemplate) =>
      status?.byPod?.flatMap((pod) => pod.errors ?? [])[0],
  },
};
