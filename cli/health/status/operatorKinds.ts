import { resolvedAppsOf } from "../../../config/model/apps/resolved";
import { type Json, objectsAt, textAt, valueAt } from "../../../config/base/json";
import { gatewayNamespace } from "../../../config/model/network/gatewayListeners";
import { homeNamespace } from "../../../config/model/network/homeAccess";
import { conditionOf, nameOf, namespaceOf } from "../../stack/cluster/objects";
import type { StatusContext } from "./context";

/* How the operator of each kind reports a failure. A test fails for a kind of the program that is not listed. */

/** A condition, or a field in its form. */
export type Reader = (object: Json, context: StatusContext) => Json | undefined;

const conditions = (object: Json): readonly Json[] => objectsAt(object, "status", "conditions");

const unless =
  (...types: readonly string[]): Reader =>
  (object) =>
    conditions(object).find(
      (one) => types.includes(textAt(one, "type")) && textAt(one, "status") !== "True",
    );

const when =
  (type: RegExp): Reader =>
  (object) =>
    conditions(object).find(
      (one) => type.test(textAt(one, "type")) && textAt(one, "status") === "True",
    );

const field =
  (name: string): Reader =>
  (object) =>
    textAt(object, "status", name) === "" ? undefined : { message: textAt(object, "status", name) };

const ready = unless("Ready");

const applied: Reader = (object) =>
  valueAt(object, "status", "applied") === false ? valueAt(object, "status") : undefined;

/** A record that PowerDNS has refused has no condition. */
const synced: Reader = (object, context) =>
  valueAt(object, "status") === undefined || textAt(object, "status", "syncStatus") === "Succeeded"
    ? undefined
    : (unless("Available")(object, context) ?? {});

/** A failed Job is `Complete` too, and a running or scheduled one is not. */
const succeeded: Reader = (object) =>
  [conditionOf(object, "Complete")].find((one) => textAt(one, "reason").endsWith("Failed"));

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
  "talos.dev/v1alpha1": { serviceaccounts: field("failureReason") },
  "postgresql.cnpg.io/v1": {
    // That of an application is judged with it.
    databases: (object, context) =>
      resolvedAppsOf(context.settings).some(({ app }) => app.name === nameOf(object))
        ? undefined
        : applied(object, context),
    databaseroles: applied,
    scheduledbackups: field("error"),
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
    expansiontemplate: (object) =>
      objectsAt(object, "status", "byPod").flatMap((pod) => objectsAt(pod, "errors"))[0],
  },
};
