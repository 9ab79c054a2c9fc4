import type { ResolvedApp } from "../model/app";
import { mentions } from "../model/mentions";
import type { AppExtension } from "../../../config/model/plans/plan";
import { changesFix } from "../../../config/problems/fix";
import { entryOf, factsOf, isOn } from "../model/readyMadeSettings";
import type { Problem } from "../../../config/problems/problem";
import { valueAt } from "../../../base/values";
import { completeAppsOf } from "./appEntries";
import type { Check, PartialSettings } from "../../../config/checks/common/check";

const variableNames = ({ env, secrets }: AppExtension = {}): readonly string[] =>
  Object.keys({ ...env, ...secrets });

/** A warning for each key of a ready-made application whose variables nothing reads. */
function unreadKeysOf(
  { path, entry, app, extensions }: ResolvedApp,
  settings: PartialSettings,
): readonly Problem[] {
  const readyMade = entryOf(entry);
  if (readyMade === undefined) return [];
  const variablesFrom = (feature: string): readonly string[] =>
    variableNames(extensions.find(({ key }) => key === feature)?.extension);
  const smtpVariables = variableNames(app.extension).filter((name) => name.startsWith("SMTP_"));
  // The catalogue's own database and mail settings need no check.
  const hasOwnDatabase = readyMade.database !== undefined;
  const hasOwnSmtp =
    app.smtp === true && readyMade.settings(factsOf(entry, settings))["smtp"] === true;
  const variablesByKey = {
    database: hasOwnDatabase ? [] : variablesFrom("postgres"),
    bucket: variablesFrom("buckets"),
    sendsEvents: variablesFrom("serverless"),
    smtp: hasOwnSmtp ? [] : smtpVariables,
  };
  const isRead = (variable: string): boolean =>
    readyMade.reads?.includes(variable) === true || mentions(app, variable);
  return Object.entries(variablesByKey)
    .filter(([key]) => isOn(valueAt(entry, key)))
    .filter(([, variables]) => variables.length > 0 && !variables.some(isRead))
    .map(([key, variables]) => ({
      path: `${path}.${key}`,
      message: `has no effect: no setting of ${readyMade.title} refers to ${variables.join(", ")}`,
      // The owner can have entered the values on the application's own pages.
      isWarning: true,
      ...changesFix(
        [{ path: `${path}.${key}` }],
        `pass the values on in 'env' or 'templates', as $(${variables[0] ?? ""})`,
      ),
    }));
}

/** A ready-made application reads the variables that its keys give it. The login checks its own key. */
export const unreadKeys: Check = (settings) =>
  completeAppsOf(settings).flatMap((app) => unreadKeysOf(app, settings));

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
