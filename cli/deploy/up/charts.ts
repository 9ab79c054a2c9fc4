import { inParallel } from "../../../base/inParallel";
import { isObject, type JsonObject, objectAt, textAt, valueAt } from "../../../base/json";
import { maskedSecret, unknownValue } from "../../../base/pulumi/engineValues";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { mayConnectTo } from "../../../config/run/simulatedRun";
import { localChart } from "../../../base/render/chartSource";
import { withoutUrlCredentials } from "../../../base/render/credentials";
import { RenderError } from "../../../base/render/errors";
import { fetchChart } from "../../../base/render/fetchChart";
import { hasExternalSchema, renderChart } from "../../../base/render/renderChart";
import type { RenderOptions } from "../../../base/render/renderer";
import { withTemporaryFolder } from "../../../base/temporaryFolder";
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

function reasonOf(error: unknown): string {
  if (error instanceof RenderError) return error.problem;
  throw error;
}

async function render(
  context: ChartContext,
  release: JsonObject,
  file: string,
  options: RenderOptions,
): Promise<Finding | undefined> {
  const { name, namespace, values = {}, valueYamlFiles } = release;
  if (!isObject(values ?? {}) || Object.keys(valueYamlFiles ?? []).length > 0) {
    return { text: "not rendered: the preview does not show its values", isCertain: false };
  }
  const known = (value: unknown, otherwise: string): string =>
    typeof value === "string" && value !== "" && !isHidden(value) ? value : otherwise;
  /** @returns Helm's error; empty after a success */
  const errorWith = (standIn: string | undefined): Promise<string> => {
    const text = JSON.stringify(values ?? {}, (_key, value: unknown) =>
      isHidden(value) ? standIn : value,
    );
    const rendered = {
      name: known(name, "release"),
      namespace: known(namespace, "default"),
      values: JSON.parse(text) as unknown,
      kubernetesVersion: context.settings.cluster.kubernetesVersion,
    };
    return renderChart(file, rendered, options).then(() => "", reasonOf);
  };
  const error = await errorWith("hidden");
  if (error === "") return undefined;
  if (hasExternalSchema(error)) {
    return {
      text: "not rendered: its values.schema.json refers to a file or URL",
      isCertain: false,
    };
  }
  // A secret or a later output need not be a string. Only an error that does not depend on it is certain.
  const secondError = await errorWith(undefined);
  if (secondError === "") return undefined;
  return {
    text: `cannot be rendered: ${secondError}. Fix: correct its values in hybrid:helmValues or in custom/`,
    isCertain: secondError === error,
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
  const { directory, run, interruption: signal } = context;
  const address = repository || chart;
  const isLocal = localChart({ chart, repository }, directory) !== undefined;
  // The alias of a repository stands for any host.
  if (!isLocal && !mayConnectTo(URL.canParse(address) ? address : "https://alias"))
    return undefined;
  return withTemporaryFolder("chart", (scratch) => {
    const options = { directory, scratch, timeoutSeconds, run, signal, isAsProvider: true };
    const fix = `check its version and the connection to ${withoutUrlCredentials(address)}`;
    const dependencies = release["dependencyUpdate"] === true ? "declared" : undefined;
    return fetchChart({ chart, repository, version, dependencies }, options).then(
      ({ file }) => render(context, release, file, options),
      (error: unknown) => ({
        text: `cannot be downloaded: ${reasonOf(error)}. Fix: ${fix}`,
        isCertain: true,
      }),
    );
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
      const chart = withoutUrlCredentials(textAt(release, "chart"));
      const name = `${chart} ${textAt(release, "version")}`.trim();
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
