import { editFix } from "../../../config/problems/fix";
import { isTypoOf } from "../../../base/nearest";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { valueAt } from "../../../base/values";
import { collectionProblems } from "./collection/collection";
import { alertNames } from "./requests";
import { type Monitoring, namespace, nodePort } from "./schema";

const missingRelay: Problem = {
  path: "smtp",
  message: "is missing, expected this section because of hybrid:monitoring.alerts.email",
  cause: "missing",
  ...editFix(
    "add a section such as hybrid:smtp: {host: smtp.example.org, from: cluster@example.org}",
  ),
};

/** A rule of the owner can have any other name. */
function unknownAlert(name: string | undefined, index: number): readonly Problem[] {
  if (name === undefined || (alertNames as readonly string[]).includes(name)) return [];
  const similar = alertNames.find((known) => isTypoOf(name, known));
  if (similar === undefined && /^[A-Z][\w:]*$/i.test(name)) return [];
  return [
    {
      path: `monitoring.alerts.mute[${index}]`,
      message: `expected the name of an alert, got ${formatValue(name)}`,
      ...editFix(
        `write ${similar ?? "a heading of docs/runbooks/alerts.md, or the name in your rule"}`,
      ),
    },
  ];
}

/** The keys of Grafana and Loki. */
const idleKeys = (section: unknown): readonly Problem[] =>
  ["hostname", "logsDays", "logsGiB"]
    .filter((key) => valueAt(section, key) !== undefined)
    .map((key) => ({
      path: `monitoring.${key}`,
      message: `has no effect with 'alertsOnly', got ${formatValue(valueAt(section, key))}`,
      isWarning: true,
      ...editFix("remove it, or remove 'alertsOnly' to get Grafana and the logs"),
    }));

export const checkMonitoring = (
  { site, alerts, alertsOnly }: ValidParts<Monitoring>,
  core: ValidParts<CoreSettings>,
  _enabled?: readonly string[],
  written?: Readonly<Record<string, unknown>>,
): readonly Problem[] => [
  ...(alertsOnly ? idleKeys(written?.["monitoring"]) : []),
  ...collectionProblems({ namespace, nodePort }, site, core),
  ...(alerts?.email !== undefined && core.smtp === undefined ? [missingRelay] : []),
  ...(alerts?.mute ?? []).flatMap(unknownAlert),
];
