import { spawn } from "node:child_process";
import { mkdirSync, openSync, writeFileSync } from "node:fs";
import { createServer, get } from "node:http";
import path from "node:path";
import { createInterface } from "node:readline";
import { parse, stringify } from "yaml";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import { drillAddress } from "../../grounds/realNode/network";
import type { DrillContext, Interruptible } from "../../harness/drill";
import { runCommands } from "../../harness/runbooks/runCommands";
import { alertmanagerConfiguration } from "../../../../platform/features/monitoring/alertmanager";
import { heartbeatName } from "../../../../platform/features/monitoring/alerts";
import { monitoringSchema, urlSecrets } from "../../../../platform/features/monitoring/schema";
import {
  completeStack,
  planIn,
  ruleFilesIn,
  settingsWith,
} from "../../../../platform/features/monitoring/tests/stack";
import { ports, Receivers } from "./receivers";

/* Real Prometheus, Alertmanager and ntfy. Each rule keeps its text, and also fires for every application. */

const directory = "/run/worst-day";
const ntfy = path.join(root, ".tools", "ntfy", "bin", "ntfy");
const topic = "http://127.0.0.1:2586/alerts";
const apps = Array.from({ length: 30 }, (_, index) => `a-family-application-${index}`);

const settings = settingsWith({
  ...completeStack,
  apps: apps.map((name) => ({
    name,
    image: "example.org/app:1",
    site: "home",
    memoryMiB: 32,
  })),
  smtp: { host: drillAddress, port: ports.smtp, security: "none", from: "cluster@drill.test" },
});
const rules = objectsAt(ruleFilesIn(planIn(settings)).prometheus, "groups").flatMap((group) =>
  objectsAt(group, "rules"),
);
const names = [...new Set(rules.map((rule) => textAt(rule, "alert")))]
  .filter((name) => name !== heartbeatName)
  .toSorted();

const series = apps
  .map((app) => {
    const labels =
      "namespace name pod container deployment persistentvolumeclaim node cronjob site";
    return `incident{${labels
      .split(" ")
      .map((key) => `${key}="${app}"`)
      .join()}} 1\n`;
  })
  .join("");

function file(name: string, content: unknown): string {
  writeFileSync(path.join(directory, name), stringify(content));
  return name;
}

function start(program: string, ...args: readonly string[]): void {
  const log = openSync(path.join(directory, `${path.basename(program)}.log`), "a");
  spawn(program, args, { cwd: directory, stdio: ["ignore", log, log] });
}

async function startAll(outside: Receivers): Promise<void> {
  mkdirSync(directory);
  await runCommands(`ip address add ${drillAddress}/32 dev lo`, {});
  await outside.listen();
  createServer((_, response) => response.end(series)).listen(9100, "127.0.0.1");
  start(ntfy, "serve", "--listen-http=127.0.0.1:2586");
  const alerts = { email: "ops@drill.test", ntfy: true, webhook: true };
  const configuration = alertmanagerConfiguration(
    monitoringSchema.parse({ alerts }).alerts,
    settings,
    {
      [urlSecrets.ntfy]: topic,
      [urlSecrets.webhook]: `http://${drillAddress}:${ports.http}/webhook`,
    },
  );
  const uninhibited = { ...(parse(configuration) as JsonObject), inhibit_rules: [] };
  start(
    "prometheus-alertmanager",
    `--config.file=${file("alertmanager.yaml", uninhibited)}`,
    "--storage.path=alerts",
    "--cluster.listen-address=",
  );
  const firing = rules.map((rule) => ({
    ...rule,
    expr: `(${textAt(rule, "expr")}) or incident`,
    for: "0m",
  }));
  const prometheus = {
    global: { scrape_interval: "5s", evaluation_interval: "5s" },
    rule_files: [file("rules.yaml", { groups: [{ name: "all", rules: firing }] })],
    alerting: { alertmanagers: [{ static_configs: [{ targets: ["127.0.0.1:9093"] }] }] },
    scrape_configs: [{ job_name: "incident", static_configs: [{ targets: ["127.0.0.1:9100"] }] }],
  };
  start(
    "prometheus",
    `--config.file=${file("prometheus.yaml", prometheus)}`,
    "--storage.tsdb.path=data",
  );
}

async function run(context: DrillContext<Interruptible>): Promise<void> {
  const outside = new Receivers();
  await startAll(outside);
  // One subscription: polls would use up the requests that ntfy allows.
  await context.eventually(
    "ntfy answers",
    true,
    async () => (await fetch(new URL("/v1/health", topic))).ok,
  );
  const messages: JsonObject[] = [];
  get(`${topic}/json`, (input) => {
    createInterface({ input }).on("line", (line) => {
      const event = JSON.parse(line) as JsonObject;
      if (event["event"] === "message") messages.push(event);
    });
  });
  const lacking = (has: (name: string) => boolean) => names.filter((name) => !has(name));
  await context.eventually(
    "alerts without a message in ntfy",
    [],
    () => {
      const titles = messages.map((one) => textAt(one, "title"));
      return lacking((name) => titles.includes(`[${settings.cluster.name}] firing: ${name}`));
    },
    150,
  );
  const texts = messages.map((one) => textAt(one, "message"));
  const form = /^(firing: .{20,}\n){1,10}and \d+ more\nSee docs\/runbooks\/alerts.md#\w+$/;
  context.check(
    "messages without summaries, a count and the runbook",
    texts.filter((one) => !form.test(one)),
    [],
  );
  context.measure(
    `the longest of ${texts.length} messages`,
    `${Math.max(...texts.map((one) => Buffer.byteLength(one)))} bytes`,
  );
  await context.eventually("alerts without an e-mail", [], () =>
    lacking((name) => outside.has("mail", `firing: ${name}`, `alerts.md#${name.toLowerCase()}`)),
  );
  await context.eventually("alerts of which the webhook lacks an application", [], () => {
    const seen = outside
      .alerts("firing")
      .map((one) => `${textAt(one, "labels", "alertname")} ${textAt(one, "labels", "name")}`);
    return lacking((name) => apps.every((app) => seen.includes(`${name} ${app}`)));
  });
  const sizes = outside.alerts("firing").map((one) => JSON.stringify(one).length);
  context.measure("the largest alert at the webhook", `${Math.max(...sizes)} bytes`);
  const metrics = await (await fetch("http://127.0.0.1:9093/metrics")).text();
  context.check(
    "refused requests",
    metrics.match(/^alertmanager_notification_requests_failed_total.* [1-9].*/gm),
    null,
  );
}

const needs = {
  commands: { prometheus: "prometheus", "prometheus-alertmanager": "prometheus-alertmanager" },
};

runInside(
  __filename,
  () => missingPrerequisites(needs),
  async () => {
    const drill = { name: "worst day", description: `${names.length} alerts fire at once`, run };
    try {
      return await runDrills({ signal: new AbortController().signal }, [drill]);
    } finally {
      keepLogs(directory);
    }
  },
);
