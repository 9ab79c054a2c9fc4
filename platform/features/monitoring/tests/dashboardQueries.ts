import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import type { Settings } from "../../../../config/sections/settings";
import { dashboardFiles } from "../dashboards";

export interface NamedQuery {
  readonly name: string;
  readonly expr: string;
}

const variables = {
  __rate_interval: "5m",
  __range_s: "3600",
  __range: "1h",
  namespace: "(wiki|my-app)",
};

/** Each query of PromQL as Grafana sends it, named `<dashboard>/<panel>`. */
export const dashboardQueries = (settings: Settings): readonly NamedQuery[] =>
  Object.values(dashboardFiles(settings))
    .map((text) => JSON.parse(text) as JsonObject)
    .flatMap((dashboard) =>
      objectsAt(dashboard, "panels")
        .filter((panel) => textAt(panel, "datasource", "type") === "prometheus")
        .flatMap((panel) =>
          objectsAt(panel, "targets").map((target) => ({
            name: `${textAt(dashboard, "title")}/${textAt(panel, "title")}`,
            expr: Object.entries(variables).reduce(
              (text, [name, value]) => text.replaceAll(`$${name}`, value),
              textAt(target, "expr"),
            ),
          })),
        ),
    );
