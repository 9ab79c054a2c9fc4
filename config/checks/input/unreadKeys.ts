import type { ResolvedApp } from "../../model/apps/app";
import { mentions } from "../../model/apps/mentions";
import type { AppExtension } from "../../model/features/plan";
import { changesFix } from "../../problems/fix";
import { entryOf, factsOf, isOn } from "../../model/apps/readyMadeSettings";
import type { Problem } from "../../problems/problem";
import { valueAt } from "../../base/values";
import { completeAppsOf } from "../common/appEntries";
import type { Check, PartialSettings } from "../common/check";

const namesIn = ({ env, secrets }: AppExtension = {}): readonly string[] =>
  Object.keys({ ...env, ...secrets });

function problemsOf(
  { path, entry: own, app, extensions }: ResolvedApp,
  settings: PartialSettings,
): readonly Problem[] {
  const entry = entryOf(own);
  if (entry === undefined) return [];
  const ofFeature = (feature: string): readonly string[] =>
    namesIn(extensions.find(({ key }) => key === feature)?.extension);
  const sendsMail = app.smtp === true && entry.settings(factsOf(own, settings))["smtp"] === true;
  const variablesByKey = {
    database: entry.database === undefined ? ofFeature("postgres") : [],
    bucket: ofFeature("buckets"),
    sendsEvents: ofFeature("serverless"),
    smtp: sendsMail ? [] : namesIn(app.extension).filter((name) => name.startsWith("SMTP_")),
  };
  const isRead = (name: string): boolean =>
    entry.reads?.includes(name) === true || mentions(app, name);
  return Object.entries(variablesByKey)
    .filter(([key, names]) => isOn(valueAt(own, key)) && names.length > 0 && !names.some(isRead))
    .map(([key, names]) => ({
      path: `${path}.${key}`,
      message: `has no effect: no setting of ${entry.title} refers to ${names.join(", ")}`,
      // The owner can have entered the values on the application's own pages.
      isWarning: true,
      ...changesFix(
        [{ path: `${path}.${key}` }],
        `pass the values on in 'env' or 'templates', as $(${names[0] ?? ""})`,
      ),
    }));
}

/** A ready-made application reads the variables that its keys give it. The login checks its own key. */
export const unreadKeys: Check = (settings) =>
  completeAppsOf(settings).flatMap((app) => problemsOf(app, settings));

/** For a stack in which no feature reads the key `metrics`. */
export const unreadMetrics: Check = (settings) =>
  completeAppsOf(settings)
    .filter(({ entry }) => isOn(entry.metrics))
    .map(({ path }) => ({
      path: `${path}.metrics`,
      message: "has no effect: nothing reads the metrics",
      isWarning: true,
      ...changesFix([{ path: `${path}.metrics` }], "add hybrid:monitoring or hybrid:telemetry"),
    }));
