import type { JsonObject } from "../../../../base/json";
import { numberAt, objectsAt, textAt } from "../../../../base/json";
import { onSite } from "../../../../config/names/siteLabel";
import type { Drill } from "../../harness/drill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { oidcPrefix } from "../../../../platform/features/login/requests";
import { roleName } from "../../../../platform/features/tenants/role";
import { appName } from "../../../../platform/features/monitoring/collection/targets";
import {
  monitoringApi,
  objectName,
  statefulSetName,
} from "../../../../platform/features/monitoring/operator";
import { prometheusName } from "../../../../platform/features/monitoring/prometheus";
import { namespace } from "../../../../platform/features/monitoring/schema";
import { prometheusIn } from "../../../../platform/features/monitoring/tests/stack";
import { earlierSamples } from "./alone";
import { aloneObjects, appImage, completeProgram, featureOf, monitoringObjects } from "./cluster";
import { query } from "../../grounds/realNode/monitoring/operator";
import type { Receivers } from "./receivers";

export const takeover: Drill<RealNodeStage> = {
  name: "takeover",
  description: "the operator's Prometheus waits for that of the alerts alone, and has its samples",
  run: async (context) => {
    const { stage } = context;
    const objects = await monitoringObjects();
    await stage.apply(await aloneObjects());
    const samples = await earlierSamples(context);
    await stage.apply(objects);
    const kubectl = (...args: readonly string[]) => stage.kubectl("-n", namespace, ...args);
    await kubectl("wait", `prometheus/${objectName}`, "--for=condition=Reconciled", "--timeout=5m");
    const reference = { apiVersion: "v1", kind: "Pod", namespace, name: `${statefulSetName}-0` };
    const statuses = async (key: string) =>
      objectsAt(await stage.client.get(reference), "status", key);
    await context.eventually("the new pod waits", ["wait-for-lock"], async () =>
      (await statuses("initContainerStatuses"))
        .filter((one) => textAt(one, "name") !== "init-config-reloader")
        .filter(
          (one) => Date.now() - Date.parse(textAt(one, "state", "running", "startedAt")) > 5_000,
        )
        .map((one) => one["name"]),
    );
    await kubectl("delete", "deployment", prometheusName, "--cascade=foreground");
    await context.eventually("the same samples in the new pod", true, samples);
    const restarts = (await statuses("containerStatuses")).map((one) =>
      numberAt(one, "restartCount"),
    );
    context.check("restarts of its containers", restarts, [0, 0, 0, 0]);
  },
};

const tenant = "tenant-alice";
const labels = { [appName]: "till" };
const selector = { matchLabels: labels };

/** A pod with a few series at `/metrics`, and with more than the limit at `/flood`. */
function tillIn(inNamespace: string): readonly JsonObject[] {
  const limit = numberAt(prometheusIn(featureOf("monitoring").plan), "enforcedSampleLimit");
  const script = `echo 'till_sales_total 3' >/tmp/metrics
    seq 0 ${limit} | sed 's/.*/flood{n="&"} 1/' >/tmp/flood; httpd -f -p 8080 -h /tmp`;
  const container = {
    name: "till",
    image: appImage,
    command: ["sh", "-c", script],
    ports: [{ name: "http", containerPort: 8080 }],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  };
  const spec = {
    nodeSelector: onSite("vps"),
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 1_000,
      seccompProfile: { type: "RuntimeDefault" },
    },
    containers: [container],
  };
  const metadata = { name: "till", namespace: inNamespace, labels };
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { ...metadata, name: "default" } },
    { apiVersion: "v1", kind: "Pod", metadata, spec },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: labels, ports: [{ name: "http", port: 8080 }] },
    },
  ];
}

const objectIn = (inNamespace: string, kind: string, name: string, spec: JsonObject) => ({
  apiVersion: monitoringApi,
  kind,
  metadata: { name, namespace: inNamespace },
  spec,
});

const podMonitor = (inNamespace: string, name: string, endpoint: JsonObject = {}, more = {}) =>
  objectIn(inNamespace, "PodMonitor", name, {
    selector,
    podMetricsEndpoints: [{ port: "http", ...endpoint }],
    ...more,
  });

const ruleIn = (inNamespace: string, name: string, alert: string, expr: string) =>
  objectIn(inNamespace, "PrometheusRule", name, {
    groups: [{ name, rules: [{ alert, expr, annotations: { summary: `From ${inNamespace}.` } }] }],
  });

const everywhere = { namespaceSelector: { any: true } };
const missing = (key: string) => ({ name: "missing", key });

const ofOwner = [
  objectIn("shop", "ServiceMonitor", "till", {
    selector,
    endpoints: [{ port: "http" }],
    ...everywhere,
  }),
  podMonitor("shop", "pods", {}, everywhere),
  podMonitor("shop", "flood", { path: "/flood" }),
  podMonitor("shop", "invalid", { basicAuth: { username: missing("u"), password: missing("p") } }),
  ruleIn("shop", "busy", "ShopIsBusy", 'max(till_sales_total) > 0 and on () up{job="node"}'),
  ruleIn("shop", "invalid", "Invalid", "sum("),
];

/** The tenant cannot create them. An operator of the owner could, from the tenant's objects. */
const ofTenant = [
  podMonitor(tenant, "others", { honorLabels: true }, everywhere),
  ruleIn(tenant, "fake", "SiteDown", "vector(1)"),
];

const tenantAccess = async (): Promise<readonly JsonObject[]> =>
  (await completeProgram())
    .objectsOf("feature:tenants")
    .filter(
      (one) =>
        one["kind"] === "Namespace" ||
        (textAt(one, "kind").includes("Role") && textAt(one, "metadata", "name") === roleName),
    );

export const monitors = (outside: Receivers): Drill<RealNodeStage> => ({
  name: "monitors",
  description: "the owner's monitors and rules work without a restart, and a tenant's do nothing",
  run: async (context) => {
    const { stage } = context;
    const ask = (expr: string, ...names: string[]) =>
      query(context, prometheusName, expr, ...names);
    await stage.apply([...(await monitoringObjects()), ...(await tenantAccess())]);
    await context.eventually("Prometheus runs", ["prometheus"], () =>
      ask('up{job="prometheus"}', "job"),
    );
    const podId = async () =>
      (await stage.pods(namespace, `${appName}=${prometheusName}`)).map((pod) =>
        textAt(pod, "metadata", "uid"),
      );
    const before = await podId();
    await stage.apply([...tillIn(tenant), ...tillIn("shop"), ...ofTenant, ...ofOwner]);
    await stage.kubectl("wait", "-n", tenant, "pod/till", "--for=condition=Ready", "--timeout=5m");
    await context.eventually(
      "the series of both kinds of monitor",
      ["shop/pods shop", "till shop"],
      () => ask("till_sales_total", "job", "namespace"),
    );
    await context.eventually("the flood fails", ["shop/flood"], () =>
      ask('up{pod="till"} == 0', "job"),
    );
    context.check("its series", await ask("count(flood)"), []);
    await context.eventually("rejected kinds", ["PodMonitor", "PrometheusRule"], () =>
      ask('ALERTS{alertname="MonitorRejected"}', "resource"),
    );
    await context.eventually("the owner's alert arrives", true, () =>
      outside.has("/webhook", '"alertname":"ShopIsBusy"', "From shop.", '"cluster":'),
    );
    context.check("the pod of Prometheus", await podId(), before);
    context.check("the tenant's targets", await ask(`up{namespace="${tenant}"}`, "job"), []);
    context.check("the tenant's job", await ask(`up{job=~"${tenant}.*"}`, "job"), []);
    context.check("the tenant's alert", await ask('ALERTS{alertname="SiteDown"}', "alertname"), []);
    const asTenant = ["-n", tenant, "--as=alice", `--as-group=${oidcPrefix}alice`];
    const kinds = [
      "services",
      "servicemonitors",
      "podmonitors",
      "probes",
      "prometheusrules",
      "prometheuses",
    ];
    const allowed = await Promise.all(
      kinds.map((kind) =>
        stage.kubectl("auth", "can-i", "create", kind, ...asTenant).then(
          () => [kind],
          () => [],
        ),
      ),
    );
    context.check("kinds that the tenant may create", allowed.flat(), ["services"]);
    const credentials = ["--from-literal=u=shop", "--from-literal=p=drill"];
    await stage.kubectl("create", "secret", "generic", "missing", "-n", "shop", ...credentials);
    await context.eventually("a monitor whose Secret comes late", ["shop/invalid"], () =>
      ask('up{job="shop/invalid"}', "job"),
    );
    await stage.kubectl("delete", "-n", "shop", "podmonitors,prometheusrules", "--all");
    await context.eventually("jobs after the deletion", ["till"], () =>
      ask('count_over_time(up{pod="till"}[45s])', "job"),
    );
    const memory =
      'max by (container) (container_memory_working_set_bytes{container=~"operator|config-reloader"})';
    context.measure(
      "memory in MiB",
      (
        await ask(
          `count_values by (container) ("size", round(${memory} / 2^20))`,
          "container",
          "size",
        )
      ).join(", "),
    );
  },
});
