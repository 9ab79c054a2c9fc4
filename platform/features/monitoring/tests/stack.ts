import { parse } from "yaml";
import { features } from "../..";
import type { Plan } from "../../../../config/model/plans/plan";
import { receivedBy } from "../../../plans/requests";
import { type JsonObject, objectAt, textAt } from "../../../../base/json";
import type { Settings } from "../../../../config/sections/settings";
import { validate } from "../../../settings/validate";
import type { Sections } from "../../../../tests/support/featureExamples";
import { everything } from "../../../../tests/support/programGraph";
import { settingsInput } from "../../../../tests/support/settings";
import { additionsSecret, objectName } from "../operator";
import { plannedAdditions } from "../plan";
import type { Monitoring } from "../schema";

export function settingsWith(sections: Sections): Settings {
  const { settings, problems } = validate(sections, features);
  if (settings !== undefined) return settings;
  throw new Error(problems.map((one) => `${one.path}: ${one.message}`).join("\n"));
}

export const problemsWith = (sections: Sections): readonly string[] =>
  validate(sections, features).problems.map((one) => `${one.path}: ${one.message}`);

export const planIn = ({ features: enabled = [] }: Settings, key = "monitoring"): Plan =>
  enabled.find((one) => one.key === key)?.plan ?? {};

export const objectIn = ({ objects = [] }: Plan, kind: string, name: string) =>
  objects.find((one) => one.kind === kind && one.metadata.name === name) as JsonObject | undefined;

export const fileIn = (plan: Plan, workload: string, file: string): JsonObject =>
  parse(textAt(objectIn(plan, "ConfigMap", workload), "data", file)) as JsonObject;

/** The content of the Secret that `component.ts` creates for the operator. */
export function additionsIn(settings: Settings): Readonly<Record<string, string>> {
  const own = settings.features?.find(({ key }) => key === "monitoring")?.own as Monitoring;
  return plannedAdditions(own, settings, receivedBy("monitoring", settings));
}

export const jobsIn = (settings: Settings): readonly JsonObject[] =>
  parse(additionsIn(settings)[additionsSecret.jobs] ?? "") as JsonObject[];

export const prometheusIn = (plan: Plan): JsonObject =>
  objectAt(objectIn(plan, "Prometheus", objectName), "spec");

/** The rule files by the workload that evaluates them. */
export const ruleFilesIn = (plan: Plan) => ({
  prometheus: objectAt(objectIn(plan, "PrometheusRule", objectName), "spec"),
  watcher: fileIn(plan, "watcher", "rules.yaml"),
});

const bucket = { bucket: "backups", endpoint: "https://s3.example.org" };

/** A stack with every alert. */
export const completeStack: Sections = {
  ...settingsInput({
    ...everything,
    appBackups: bucket,
  }),
  apps: ["wiki", "blog"].map((name) => ({
    name,
    image: "ghcr.io/me/wiki:1.0",
    site: "home",
    port: 8080,
    database: "postgres",
  })),
  backup: bucket,
  postgres: { backup: bucket },
  scan: {},
  monitoring: { hostname: "grafana.example.org", alerts: { heartbeat: true } },
};
