import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { features } from "../..";
import { renderedFiles } from "../../../../cli/deploy/render/renderedFiles";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { memoryOnOneVps } from "../../../../config/model/cluster/memory";
import { root } from "../../../../base/root";
import { exampleInput } from "../../../../tests/support/examples";
import { recordStack } from "../../../../tests/support/featureExamples";
import { alertmanagerConfiguration } from "../alertmanager";
import { operatorTarget } from "../operator";
import { ownTargets } from "../prometheus";
import { alertNames, backupTooOld } from "../requests";
import { monitoringSchema } from "../schema";
import { collectedMetrics } from "./collectedMetrics";
import {
  completeStack,
  fileIn,
  jobsIn,
  objectIn,
  planIn,
  problemsWith,
  prometheusIn,
  ruleFilesIn,
  settingsWith,
} from "./stack";

const hybrid = exampleInput("hybrid");
const complete = settingsWith(completeStack);
const app = { name: "shop", image: "ghcr.io/me/shop:1.0", site: "home" };

const rules = Object.values(ruleFilesIn(planIn(complete)))
  .flatMap((file) => objectsAt(file, "groups"))
  .flatMap((group) => objectsAt(group, "rules"));

const jobsWith = (sections: object): readonly JsonObject[] =>
  jobsIn(settingsWith({ ...hybrid, monitoring: {}, ...sections }));

it.each([
  ["home", [{ ip: "10.0.3.19", hostnames: ["grafana.example.org"] }]],
  ["hybrid", []],
])("the probes of the example %s need no router for the host names", (name, aliases) => {
  const plan = planIn(
    settingsWith({ ...exampleInput(name), monitoring: { hostname: "grafana.example.org" } }),
  );
  expect(objectsAt(prometheusIn(plan), "hostAliases")).toEqual(aliases);
});

describe("the alerts", () => {
  it("each have a section in the runbook, which has no other", () => {
    const page = readFileSync(path.join(root, "docs/runbooks/alerts.md"), "utf8");
    const names = new Set(rules.map((rule) => textAt(rule, "alert")));
    expect([...names].sort()).toEqual([...alertNames, "Heartbeat"].sort());
    expect(page.match(/(?<=^## )\w+$/gm)?.sort()).toEqual([...names, "Test"].sort());
  });

  it("name only metrics that are collected", () => {
    const requested = (complete.features ?? [])
      .flatMap(({ plan }) => plan.asks?.monitoring ?? [])
      .flatMap(({ targets = [] }) => targets);
    const collected = [...ownTargets, operatorTarget, ...requested].flatMap(
      ({ metrics }) => metrics,
    );
    const named = rules.flatMap((rule) => {
      const bare = textAt(rule, "expr").replaceAll(/\{[^}]*\}|"[^"]*"|(by|on) \([^)]*\)/g, "");
      return bare.match(/\b[a-z]+_\w+\b(?!\()/g) ?? [];
    });
    expect(named).toContain("kubelet_volume_stats_available_bytes");
    const known = new Set([...collected, ...collectedMetrics(complete)]);
    expect(named.filter((name) => !known.has(name))).toEqual([]);
  });

  it.each([
    ["23 */6 * * *", 30],
    ["0 3 * * sun", 174],
    ["0 3 31 * *", 1_494],
  ])("allow a backup with the schedule '%s' %i hours", (cron, hours) => {
    expect(backupTooOld("etcd", "newest", cron).expr).toContain(`> ${hours} * 3600`);
  });
});

describe("the placement", () => {
  it.each([
    ["hybrid", "home", "vps"],
    ["entry", "home", "vps"],
    ["home", "home", "home"],
    ["vps", "vps", "vps"],
    ["one-vm", "home", ""],
    ["one-vps", "vps", ""],
  ])("in the example %s has Prometheus at '%s' and the watcher at '%s'", (name, ...sites) => {
    const plan = planIn(settingsWith({ ...exampleInput(name), monitoring: {} }));
    const watcher = objectAt(objectIn(plan, "Deployment", "watcher"), "spec", "template", "spec");
    const siteOf = (pod: JsonObject): string => textAt(pod, "nodeSelector", "hybrid.cluster/site");
    expect([prometheusIn(plan), watcher].map(siteOf)).toEqual(sites);
  });

  it("requests at most 350 MiB on a VPS of a hybrid cluster", () => {
    const requested = (sections: object): number =>
      memoryOnOneVps(settingsWith({ ...hybrid, ...sections })).requestsMiB;
    const added = requested({ monitoring: {} }) - requested({});
    expect(added).toBeGreaterThan(200);
    expect(added).toBeLessThanOrEqual(350);
  });
});

describe("the scrapes", () => {
  it.each([
    [{ port: 8080, metrics: "/stats?format=prometheus" }, "/stats", 8080],
    [{ metrics: { port: 9090 } }, "/metrics", 9090],
  ])("include an application with %j", (keys, file, port) => {
    const job = jobsWith({ apps: [{ ...app, ...keys }] }).find(
      (one) => one["job_name"] === "app/shop",
    );
    expect(job?.["metrics_path"]).toBe(file);
    expect(JSON.stringify(job)).toContain(`:${port}"`);
  });

  it("are not switched on by the key of an application", () => {
    const apps = [{ ...app, port: 8080, metrics: "/metrics" }];
    expect(settingsWith({ ...hybrid, apps }).features ?? []).toEqual([]);
  });

  it("probe the public host names, and not those of the LAN", () => {
    const apps = [
      { ...app, port: 80, hostname: "shop.example.org" },
      { ...app, name: "lan", port: 80, hostname: "lan.home.example.org", access: "home" },
    ];
    const job = jobsWith({ apps }).find((one) => one["job_name"] === "hostname");
    expect(job?.["static_configs"]).toEqual([{ targets: ["shop.example.org"] }]);
  });

  it("switch on the metrics of Cilium", () => {
    const file = renderedFiles(complete).find(({ name }) => name.endsWith("/cilium.yaml"));
    expect(JSON.stringify(file)).toMatch(/\\nprometheus:\\n +enabled: true/);
  });
});

describe("the checks reject", () => {
  it.each([
    [{ monitoring: { alerts: { email: "ops@example.org" } } }, "smtp: is missing"],
    [{ monitoring: { alerts: { mute: ["nodedown"] } } }, "mute[0]: expected the name of an alert"],
    [{ monitoring: { alerts: { mute: ["Wiki.*"] } } }, "mute[0]: expected the name of an alert"],
    [{ monitoring: {}, apps: [{ ...app, metrics: "/m" }] }, "apps[0].metrics: expected a port"],
    [
      { monitoring: {}, apps: [{ ...app, site: "vps", ports: [{ port: 9100, publish: true }] }] },
      "serves metrics on port 9100",
    ],
    [
      { monitoring: {}, apps: [{ ...app, ports: [{ port: 9090, to: 9110, publish: true }] }] },
      "serves metrics on port 9100",
    ],
    [
      { monitoring: {}, apps: [{ ...app, access: "home", ports: [{ port: 80, publish: 9964 }] }] },
      "belongs to the metrics of Cilium",
    ],
    [{ telemetry: { endpoint: "otel.example.org:4318" } }, "begins with https://"],
    [{ telemetry: { endpoint: "https://otel.example.org:4317" } }, "the port of gRPC"],
    [{ telemetry: { endpoint: "https://otel.example.org/v1/logs" } }, "the base URL"],
    [{ telemetry: { endpoint: "https://me:word@otel.example.org" } }, "(not shown)"],
  ])("%j", (sections, message) => {
    expect(problemsWith({ ...hybrid, ...sections })).toEqual([expect.stringContaining(message)]);
  });

  it("a site without nodes", () => {
    expect(problemsWith({ ...exampleInput("one-vps"), monitoring: { site: "home" } })).toEqual([
      expect.stringContaining("monitoring.site: expected a site with a node"),
    ]);
  });
});

describe("the URL of ntfy", () => {
  const { alerts } = monitoringSchema.parse({ alerts: { ntfy: true } });
  const configured = (url: string): string =>
    alertmanagerConfiguration(alerts, complete, { monitoringNtfyUrl: url });

  const webhookOf = (url: string, core = complete) => {
    const text = alertmanagerConfiguration(alerts, core, { monitoringNtfyUrl: url });
    return objectsAt(objectsAt(parse(text) as JsonObject, "receivers")[0], "webhook_configs")[0];
  };

  it.each(["", "&template=alertmanager"])(
    "gets a short template, and keeps its token: %s",
    (own) => {
      expect(webhookOf(`https://ntfy.sh/a?auth=b${own}\r\n`)?.["url"]).toMatch(
        /^https:\/\/ntfy.sh\/a\?auth=b&template=yes&message=.*summary.*&title=/,
      );
    },
  );

  it("keeps a template of the owner", () => {
    const url = "https://ntfy.sh/a?template=own";
    expect(webhookOf(url)?.["url"]).toBe(url);
  });

  it("gets fewer alerts in a request if the rules name many applications", () => {
    const apps = Array.from({ length: 200 }, (_, index) => ({
      ...complete.apps[0],
      name: `application-${index}`,
    }));
    const counts = [complete, { ...complete, apps } as typeof complete].map(
      (core) => webhookOf("https://ntfy.sh/a", core)?.["max_alerts"],
    );
    expect(counts).toEqual([10, 2]);
  });

  it("is not shown if it is no URL", () => {
    expect(() => configured("my-topic")).toThrow(/^hybrid:monitoringNtfyUrl: (?!.*my-topic)/);
  });
});

describe("Grafana", () => {
  const variablesOf = (sections: object): Readonly<Record<string, string>> => {
    const plan = planIn(settingsWith({ ...completeStack, ...sections }));
    const pod = objectAt(objectIn(plan, "Deployment", "grafana"), "spec", "template", "spec");
    const env = objectsAt(objectsAt(pod, "containers")[0], "env");
    return Object.fromEntries(env.map((one) => [textAt(one, "name"), textAt(one, "value")]));
  };

  it("serves no metrics under its host name, and sends its cookie only by HTTPS", () => {
    expect(variablesOf({})).toMatchObject({
      GF_METRICS_ENABLED: "false",
      GF_SECURITY_COOKIE_SECURE: "true",
    });
  });

  it("admits only the administrators of the login, if that is on", () => {
    const login = {
      provider: { issuer: "https://sso.example.net/realms/main" },
      adminGroup: "ops",
    };
    expect(variablesOf({})).not.toHaveProperty("GF_AUTH_GENERIC_OAUTH_ENABLED");
    expect(variablesOf({ login })).toMatchObject({
      GF_AUTH_GENERIC_OAUTH_ROLE_ATTRIBUTE_PATH: expect.stringContaining("'ops'") as string,
      GF_AUTH_GENERIC_OAUTH_ROLE_ATTRIBUTE_STRICT: "true",
    });
  });
});

it("the program restarts Alertmanager with its secret, and creates Galera's exporter after DNS", async () => {
  const { requests } = await recordStack(completeStack, features);
  const resource = (name: string, kind: string) =>
    requests.find((one) => one.name.endsWith(name) && one.type.endsWith(kind));
  const annotationsOf = (name: string): readonly string[] => {
    const { properties } = resource(`monitoring/${name}`, ":Deployment") ?? {};
    return Object.keys(objectAt(properties, "spec", "template", "metadata", "annotations"));
  };
  expect(["watcher", "loki"].map((name) => annotationsOf(name).length)).toEqual([2, 1]);
  const { properties } = resource("monitoring/hybrid", ":Prometheus") ?? {};
  expect(Object.keys(objectAt(properties, "spec", "podMetadata", "annotations"))).toEqual(
    annotationsOf("watcher"),
  );
  expect(resource("-monitoring-monitoring", ":Namespace")?.dependsOn).toContainEqual(
    expect.stringMatching(/MariaDB|GaleraDns/),
  );
});

it("sends Loki no request above its limit of 4 MB", () => {
  const config = fileIn(planIn(complete), "collector", "collector.yaml");
  const batch = objectAt(config, "exporters", "otlp_http", "sending_queue", "batch");
  expect(batch).toMatchObject({ sizer: "bytes", max_size: 2_097_152 });
});

it("lets Grafana download no plugin, and gives its data sources room", () => {
  const deployment = objectIn(planIn(complete), "Deployment", "grafana");
  const [container] = objectsAt(deployment, "spec", "template", "spec", "containers");
  expect(container?.["env"]).toContainEqual({
    name: "GF_PLUGINS_PREINSTALL_DISABLED",
    value: "true",
  });
  expect(textAt(container, "resources", "limits", "memory")).toBe("1280Mi");
});
