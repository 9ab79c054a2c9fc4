import { parse } from "yaml";
import { features } from "../..";
import type { Plan } from "../../../config/features/plan";
import { type JsonObject, textAt } from "../../../config/json";
import type { Settings } from "../../../config/schema";
import { validate } from "../../../config/validate";
import type { Sections } from "../../../tests/support/featureExamples";
import { everything } from "../../../tests/support/programGraph";
import { settingsInput } from "../../../tests/support/settings";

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
