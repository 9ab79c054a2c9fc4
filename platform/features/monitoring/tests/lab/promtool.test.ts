import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import { type JsonObject, objectsAt, textAt } from "../../../../../base/json";
import { run } from "../../../../../base/processes";
import { alertmanagerConfiguration } from "../../alertmanager";
import { heartbeatName } from "../../alerts";
import { monitoringSchema, urlSecrets } from "../../schema";
import { completeStack, fileIn, jobsIn, planIn, ruleFilesIn, settingsWith } from "../stack";
import { type Scenario, scenarios } from "./scenarios";

const smtp = { host: "smtp.example.org", username: "cluster", from: "cluster@example.org" };
const settings = settingsWith({ ...completeStack, smtp });
const plan = planIn(settings);
const directory = mkdtempSync(path.join(tmpdir(), "hybrid-alerts-"));
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const write = (name: string, content: unknown): string => {
  writeFileSync(
    path.join(directory, name),
    typeof content === "string" ? content : stringify(content),
  );
  return name;
};
const tool = (program: string, ...args: readonly string[]) =>
  run(program, args, { cwd: directory });

const ruleFiles = ruleFilesIn(plan);
const rulesOf = (workload: keyof typeof ruleFiles): readonly JsonObject[] =>
  objectsAt(ruleFiles[workload], "groups").flatMap((one) => objectsAt(one, "rules"));
const rules = { prometheus: rulesOf("prometheus"), watcher: rulesOf("watcher") };

const ruleOf = ({ rule: [name, part = ""], isOfWatcher }: Scenario): JsonObject | undefined =>
  rules[isOfWatcher ? "watcher" : "prometheus"].find(
    (rule) => rule["alert"] === name && textAt(rule, "expr").includes(part),
  );

/** Two hours each of health, of the incident, and of health. */
function valuesOf([
  healthy,
  broken = healthy,
  after = healthy,
]: Scenario["series"][string]): string {
  const phase = (value: string, index: number): string => {
    if (value === "time") return `${index * 7_200 + 1}+60x119`;
    if (value === "_") return "_x120";
    return /\d[+-]/.test(value) ? `${value}x119` : `${value}+0x119`;
  };
  return [healthy, broken, after].map(phase).join(" ");
}

function testOf(scenario: Scenario) {
  const rule = ruleOf(scenario);
  const firing = (minutes: number, count: number) => ({
    expr: 'count(ALERTS{alertstate="firing"}) or vector(0)',
    eval_time: `${minutes}m`,
    exp_samples: [{ labels: "{}", value: count }],
  });
  // promtool compares annotations only together with all labels. As a label, the summary can be queried.
  const labels = { summary: textAt(rule, "annotations", "summary") };
  const message = { ...rule, alert: "Message", for: "0m", labels };
  const selector = `alertname="Message",summary=${JSON.stringify(scenario.summary)}`;
  return {
    rules: [rule, message],
    test: {
      interval: "1m",
      input_series: Object.entries(scenario.series).map(([series, values]) => ({
        series,
        values: valuesOf(values),
      })),
      promql_expr_test: [
        firing(115, 0),
        firing(235, 2),
        {
          expr: 'count by (alertname, summary) (ALERTS{alertname="Message"})',
          eval_time: "235m",
          exp_samples: [{ labels: `{${selector}}`, value: 1 }],
        },
        firing(355, 0),
      ],
    },
  };
}

describe("under the real promtool", () => {
  it.each(scenarios.map((one) => [one.rule[0], one.summary, one] as const))(
    "%s is silent, fires and clears: %s",
    async (_name, _summary, scenario) => {
      const { rules: tested, test } = testOf(scenario);
      const file = write("one.yaml", { groups: [{ name: "one", rules: tested }] });
      const tests = write("test.yaml", { rule_files: [file], tests: [test] });
      expect((await tool("promtool", "test", "rules", tests)).output).toContain("SUCCESS");
    },
  );

  it("every rule has an incident", () => {
    const tested = new Set(scenarios.map(ruleOf));
    const untested = Object.values(rules).flatMap((all) => all.filter((one) => !tested.has(one)));
    expect(untested.map((rule) => rule["alert"])).toEqual([heartbeatName]);
  });

  it.each([
    ["prometheus", { scrape_configs: jobsIn(settings) }],
    ["watcher", fileIn(plan, "watcher", "prometheus.yaml")],
  ] as const)("the files of %s are valid", async (workload, configuration) => {
    // Debian's build lacks the service discovery of Kubernetes, which the drill runs, and is of version 2.
    const known = (key: string, value: unknown) =>
      ["kubernetes_sd_configs", "fallback_scrape_protocol"].includes(key) ? undefined : value;
    const config = write("prometheus.yaml", JSON.stringify(configuration, known));
    const ruleFile = write("rules.yaml", ruleFiles[workload]);
    const checks = [
      ["config", "--syntax-only", config],
      ["rules", ruleFile],
    ];
    for (const check of checks) {
      expect((await tool("promtool", "check", ...check)).output).toContain("SUCCESS");
    }
  });
});

describe("the real amtool", () => {
  const enabled = { email: ["a@example.org", "b@example.org"], ntfy: true, heartbeat: true };
  const { alerts } = monitoringSchema.parse({ alerts: { ...enabled, mute: ["LinkSlow"] } });
  const secrets = {
    ...Object.fromEntries(Object.values(urlSecrets).map((key) => [key, "https://a.invalid/b"])),
    smtpPassword: "a: '#{{ b",
  };

  it.each([
    ["NodeDown", "owner"],
    ["Test", "owner"],
    ["Heartbeat", "heartbeat"],
    ["LinkSlow", "nobody"],
  ])("routes %s to %s", async (name, receiver) => {
    const file = write("alertmanager.yaml", alertmanagerConfiguration(alerts, settings, secrets));
    const args = ["config", "routes", "test", `--config.file=${file}`, `alertname=${name}`];
    expect((await tool("amtool", ...args)).stdout.trim()).toBe(receiver);
  });
});
