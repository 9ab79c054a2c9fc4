import * as bargauge from "@grafana/grafana-foundation-sdk/bargauge";
import * as common from "@grafana/grafana-foundation-sdk/common";
import * as grafana from "@grafana/grafana-foundation-sdk/dashboard";
import * as logs from "@grafana/grafana-foundation-sdk/logs";
import * as loki from "@grafana/grafana-foundation-sdk/loki";
import * as prometheus from "@grafana/grafana-foundation-sdk/prometheus";
import * as stat from "@grafana/grafana-foundation-sdk/stat";
import * as timeseries from "@grafana/grafana-foundation-sdk/timeseries";
import type { Dashboard, Limits, Panel } from "./dashboard";

const tag = "hybrid";
const gridWidth = 24;
const heights: Readonly<Record<Panel["kind"], number>> = { stat: 4, bars: 8, graph: 8, logs: 12 };

/** Variables select the data sources, so the same file works in any Grafana. */
const sources = {
  metrics: { type: "prometheus", uid: "${metrics}" },
  logs: { type: "loki", uid: "${logs}" },
} as const;

const sourceOf = ({ kind }: Panel): keyof typeof sources => (kind === "logs" ? "logs" : "metrics");

const step = (value: number | null, color: string): grafana.Threshold => ({ value, color });

function stepsOf(limits: Limits | undefined): grafana.Threshold[] {
  if (limits === undefined) return [step(null, "blue")];
  const { orange, red } = limits;
  const isHigherWorse = red > orange;
  if (isHigherWorse) return [step(null, "green"), step(orange, "orange"), step(red, "red")];
  return [step(null, "red"), step(red, "orange"), step(orange, "green")];
}

const thresholds = (limits: Limits | undefined): grafana.ThresholdsConfigBuilder =>
  new grafana.ThresholdsConfigBuilder()
    .mode(grafana.ThresholdsMode.Absolute)
    .steps(stepsOf(limits));

const lastValue = (): common.ReduceDataOptionsBuilder =>
  new common.ReduceDataOptionsBuilder().calcs(["lastNotNull"]);

const visualizations = {
  stat: () =>
    new stat.PanelBuilder().reduceOptions(lastValue()).graphMode(common.BigValueGraphMode.None),
  bars: () =>
    new bargauge.PanelBuilder()
      .reduceOptions(lastValue())
      .orientation(common.VizOrientation.Horizontal)
      .displayMode(common.BarGaugeDisplayMode.Basic),
  graph: () =>
    new timeseries.PanelBuilder()
      .fillOpacity(10)
      .showPoints(common.VisibilityMode.Never)
      .legend(
        new common.VizLegendOptionsBuilder()
          .showLegend(true)
          .displayMode(common.LegendDisplayMode.List)
          .placement(common.LegendPlacement.Bottom),
      )
      .tooltip(
        new common.VizTooltipOptionsBuilder()
          .mode(common.TooltipDisplayMode.Multi)
          .sort(common.SortOrder.Descending),
      ),
  logs: () => new logs.PanelBuilder().showTime(true).wrapLogMessage(true).enableLogDetails(true),
};

const targetsOf = ({ kind, queries }: Panel) =>
  Object.entries(queries).map(([legend, text], index) => {
    const [expr, refId] = [text.replaceAll(/\s+/g, " "), String.fromCharCode(65 + index)];
    if (kind === "logs") return new loki.DataqueryBuilder().refId(refId).expr(expr);
    const query = new prometheus.DataqueryBuilder().refId(refId).expr(expr).legendFormat(legend);
    return kind === "graph" ? query.range() : query.instant();
  });

function panelOf(panel: Panel) {
  const { kind, title, unit = "short", limits, description } = panel;
  const builder = visualizations[kind]();
  builder.title(title).datasource(sources[sourceOf(panel)]).targets(targetsOf(panel));
  if (description !== undefined) builder.description(description);
  if (kind === "logs") return builder;
  builder.unit(unit).min(0).thresholds(thresholds(limits));
  return unit === "percentunit" ? builder.max(1) : builder;
}

/** The JSON model that Grafana provisions or imports. */
// oxlint-disable-next-line typescript/no-deprecated -- older versions of Grafana import only this model
export function buildDashboard({ name, title, filter, rows }: Dashboard): grafana.Dashboard {
  // oxlint-disable-next-line typescript/no-deprecated -- as above
  const builder = new grafana.DashboardBuilder(title)
    .uid(`${tag}-${name}`)
    .tags([tag])
    .timezone("browser")
    .time({ from: "now-6h", to: "now" })
    .refresh("1m")
    .tooltip(grafana.DashboardCursorSync.Crosshair)
    .link(
      new grafana.DashboardLinkBuilder("Dashboards")
        .type(grafana.DashboardLinkType.Dashboards)
        .tags([tag])
        .keepTime(true),
    );
  for (const source of new Set(rows.flat().map(sourceOf))) {
    builder.withVariable(new grafana.DatasourceVariableBuilder(source).type(sources[source].type));
  }
  if (filter !== undefined) {
    builder.withVariable(
      new grafana.QueryVariableBuilder(filter.label)
        .datasource(sources.metrics)
        .query(`label_values(${filter.metric}, ${filter.label})`)
        .refresh(grafana.VariableRefresh.OnTimeRangeChanged)
        .sort(grafana.VariableSort.AlphabeticalAsc)
        .multi(true)
        .includeAll(true)
        .current({ text: "All", value: "$__all" }),
    );
  }
  let id = 0;
  for (const row of rows) {
    const height = Math.max(...row.map(({ kind }) => heights[kind]));
    for (const panel of row) {
      id += 1;
      builder.withPanel(
        panelOf(panel)
          .id(id)
          .span(gridWidth / row.length)
          .height(height),
      );
    }
  }
  return builder.build();
}
