import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { isObject, type JsonObject, objectAt, textAt, valueAt } from "../../../config/base/json";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { mayConnectTo } from "../../../config/base/pulumi/simulatedRun";
import { withTemporaryFolder } from "../../base/files/temporaryFolder";
import { printable } from "../../base/terminal/printable";
import { hasExternalSchema } from "../../base/tools/helmSchema";
import { inParallel } from "../../stack/inParallel";
import { maskedSecret, unknownValue } from "../../../config/base/pulumi/engineValues";
import type { Plan } from "../guard/plan";
import { indented, type UpContext } from "./context";

/* The provider downloads no chart before the cluster exists. */

type ChartContext = Pick<UpContext, "directory" | "settings" | "progress" | "run" | "interruption">;

interface Finding {
  readonly text: string;
  /** Whether the installation would fail too. */
  readonly isCertain: boolean;
}

const timeoutSeconds = 120;
const parallelCharts = 4;

const isHidden = (value: unknown): boolean => value === unknownValue || value === maskedSecret;

/** @returns Helm's error; empty after a success */
async function helm(context: ChartContext, args: readonly string[], input = ""): Promise<string> {
  const { directory: cwd, interruption: signal, run } = context;
  const result = await run("helm", args, { cwd, signal, input, timeoutSeconds });
  if (result.code === 0) return "";
  if (result.isTimedOut) return `no response within ${timeoutSeconds} s`;
  const lines = (result.stderr.split(/^Error: /m).at(-1) ?? "").split("\n");
  const reason = lines.filter((line) => line !== "" && !line.startsWith("Use --debug"));
  return printable(reason.join(" "), 1_000) || `exit code ${result.code}`;
}

async function render(
  context: ChartContext,
  release: JsonObject,
  source: string,
): Promise<Finding | undefined> {
  const { name, namespace, values = {}, valueYamlFiles } = release;
  if (!isObject(values ?? {}) || Object.keys(valueYamlFiles ?? []).length > 0) {
    return { text: "not rendered: the preview does not show its values", isCertain: false };
  }
  const known = (value: unknown, otherwise: string): string =>
    typeof value === "string" && value !== "" && !isHidden(value) ? value : otherwise;
  const args = [
    ["template", known(name, "release"), source, "--namespace", known(namespace, "default")],
    ["--kube-version", context.settings.cluster.kubernetesVersion, "--values", "-"],
  ].flat();
  const withHidden = (standIn: string | undefined): string =>
    JSON.stringify(values ?? {}, (_key, value: unknown) => (isHidden(value) ? standIn : value));
  const error = await helm(context, args, withHidden("hidden"));
  if (error === "") return undefined;
  if (hasExternalSchema(error)) {
    return {
      text: "not rendered: its values.schema.json refers to a file or URL",
      isCertain: false,
    };
  }
  // A secret or a later output need not be a string. Only an error that does not depend on it is certain.
  const other = await helm(context, args, withHidden(undefined));
  if (other === "") return undefined;
  return {
    text: `cannot be rendered: ${other}. Fix: correct its values in hybrid:helmValues or in custom/`,
    isCertain: other === error,
  };
}

async function check(context: ChartContext, release: JsonObject): Promise<Finding | undefined> {
  const [chart, version] = [textAt(release, "chart"), textAt(release, "version")];
  const { repo: _repo, ...credentials } = objectAt(release, "repositoryOpts");
  const repository = textAt(release, "repositoryOpts", "repo");
  const source = [chart, version, repository, valueAt(release, "repositoryOpts")];
  if (source.some(isHidden) || Object.values(credentials).some(Boolean)) {
    return { text: "not checked: its source is private, or not known yet", isCertain: false };
  }
  const local = path.resolve(context.directory, chart);
  if (repository === "" && existsSync(local)) return render(context, release, local);
  const address = repository || chart;
  // The alias of a repository stands for any host.
  if (!mayConnectTo(URL.canParse(address) ? address : "https://alias")) return undefined;
  return withTemporaryFolder("chart", async (folder) => {
    const options = [`--repo=${repository}`, `--version=${version}`, `--destination=${folder}`];
    const error = await helm(context, ["pull", ...options, "--", chart]);
    if (error === "") {
      return render(context, release, path.join(folder, readdirSync(folder)[0] ?? ""));
    }
    const fix = `check its version and the connection to ${address}`;
    return { text: `cannot be downloaded: ${error}. Fix: ${fix}`, isCertain: true };
  });
}

/**
 * Downloads and renders the chart of each release that a plan installs or changes.
 *
 * @returns warnings
 * @throws Error with each chart that would stop a first deployment
 */
export async function checkCharts(context: ChartContext, plan: Plan): Promise<readonly string[]> {
  const { progress, interruption } = context;
  const all = plan.resources.filter(({ type }) => type === resourceType.release);
  const releases = all.flatMap(({ action, after }) =>
    action === "same" || after?.inputs["chart"] === undefined ? [] : [after.inputs as JsonObject],
  );
  if (releases.length === 0) return [];
  const findings: Finding[] = [];
  await progress.phase("rendering the charts", () =>
    inParallel(releases, parallelCharts, async (release, index) => {
      const name = `${textAt(release, "chart")} ${textAt(release, "version")}`.trim();
      progress.status(`${index + 1} of ${releases.length}, ${name}`);
      const finding = await check(context, release);
      if (finding) findings.push({ ...finding, text: `chart ${name}: ${finding.text}` });
    }),
  );
  interruption.throwIfAborted();
  // The templates can ask a running cluster for its kinds and objects, which Helm lacks here.
  const isRunning = all.some(({ before }) => before !== undefined);
  const errors = findings.filter(({ isCertain }) => isCertain && !isRunning);
  if (errors.length === 0) return findings.map(({ text }) => `warning: ${text}`).toSorted();
  throw new Error(
    [
      "These charts would stop the deployment:",
      ...errors.map(({ text }) => indented(text)).toSorted(),
      "Nothing was deployed. For a chart that renders only in a cluster, add --skip-check charts",
    ].join("\n"),
  );
}
