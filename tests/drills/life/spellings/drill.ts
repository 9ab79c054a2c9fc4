import { existsSync, mkdirSync, readdirSync, readlinkSync, rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import { writeProjectFiles } from "../../../../cli/deploy/interview/project";
import { siteLabelKey } from "../../../../config/names/siteLabel";
import { exampleText } from "../../../support/examples";
import {
  addChart,
  type ChartServer,
  emptyChartCache,
  folderOf,
  withChartServer,
} from "../../grounds/ownCode/charts";
import { resource, writeIn, writeProgram } from "../../grounds/ownCode/program";
import { containers, type Workload, workloadTemplate } from "../../grounds/ownCode/workloads";
import type { Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { checkEnd, requireEnd } from "../../harness/hybrid";
import { Owner, stack } from "../../harness/owner";
import { randomNumbers } from "../../harness/randomNumbers";
import { type Finding, findingsIn, summaryFile, summaryOf } from "../summary";
import { mixedProgram, type Program, safeWorkloads } from "./generate";
import { type Limits, limitsFor, storageEuros, violationsOf } from "./model";
import { chartName, type Place, spellings } from "./spellings";

interface Bench extends Place {
  readonly context: DrillContext;
  readonly charts: ChartServer;
  /** The monthly cost without the owner's code. */
  readonly platformEuros: number;
}

const previewCommand = ["preview", "--summary", summaryFile];

/** What the pack cannot check fails the preview, so no workload passes unread. */
function setLimits(owner: Owner, { volumes, gib, euros }: Limits): void {
  const rules = {
    "charts-are-known": "mandatory",
    "placement-is-checked": "mandatory",
    "hetzner-volumes-are-capped": { maximumVolumes: volumes },
    "claims-per-site-are-bounded": { vpsGib: gib, homeVolumes: 100, homeGib: 10_000 },
  };
  const budget = { totalEuros: 1_000, vpsEuros: 1_000, storageEuros: euros };
  owner.edit((file) => {
    file.setIn(["config", "hybrid:policy"], { budget, rules });
    file.setIn(["config", "hybrid:hetznerVolumes"], { default: { count: volumes, totalGiB: gib } });
  });
}

/** NaN for a sum that says "at least". */
const eurosIn = (summary: string): number =>
  Number(/monthly cost: ([\d.]+) EUR a month/.exec(summary)?.[1]);

/** The parts of a message that `violationsOf` predicts. */
const predictedParts = [
  /\d+ Hetzner volumes/,
  /(?<=volumes of site vps: are )\d+ with \d+ GiB/,
  /\d+ volumes? of hcloud-volumes with \d+ GiB/,
  /^monthly cost of storage/,
  /(?<=(?:Deployment|StatefulSet) 'default\/)[\w-]+(?=': )/,
];

function inShort({ rule, message }: Finding): string {
  const [part = message] = predictedParts.flatMap((pattern) => pattern.exec(message) ?? []);
  return `${rule}: ${part}`;
}

const violationsIn = (summary: string): readonly string[] =>
  findingsIn(summary, "Violations").map(inShort).toSorted();

/** Previews the present code, and compares the result with the model's. */
async function checkVerdict(bench: Bench, { workloads, limits }: Program): Promise<void> {
  const { context, owner, platformEuros } = bench;
  setLimits(owner, limits);
  const expected = violationsOf(workloads, limits);
  checkEnd(context, await owner.hybrid(previewCommand), expected.length === 0 ? 0 : 1);
  const summary = summaryOf(owner);
  context.check("errors of the program", summary.includes("### Errors"), false);
  context.check("violations", violationsIn(summary), expected);
  const [printed, euros] = [eurosIn(summary), platformEuros + storageEuros(workloads)];
  // Both printed sums are rounded to cents.
  context.check("EUR a month", Math.abs(printed - euros) <= 0.01 ? euros : printed, euros);
}

async function eachSpelling(bench: Bench, program: Program): Promise<void> {
  const { context, owner, charts } = bench;
  for (const { name, write } of spellings) {
    await context.step(name, async () => {
      writeProgram(owner, write(program.workloads, bench));
      emptyChartCache(owner);
      charts.requests.length = 0;
      await checkVerdict(bench, program);
      context.check(
        "downloads from the repository and the registry",
        [".tgz", "/blobs/"].map((part) => charts.requests.some((url) => url.includes(part))),
        [name.startsWith("helm"), name.startsWith("helm")],
      );
    });
  }
}

/** The limits equal the sums, so a volume that counts twice fails the preview. */
async function allSpellingsAtOnce(bench: Bench, safe: readonly Workload[]): Promise<void> {
  const copyFor = (index: number): readonly Workload[] =>
    safe.map((workload) => ({ ...workload, name: `${workload.name}-${index}` }));
  const statements = spellings.flatMap(({ write }, index) => write(copyFor(index), bench));
  writeProgram(bench.owner, statements);
  const workloads = spellings.flatMap((_spelling, index) => copyFor(index));
  await checkVerdict(bench, { workloads, limits: limitsFor(workloads) });
}

const authentikTemplate = `apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ .Release.Name }}-server }
spec:
  template:
    spec:
      nodeSelector: {{ toJson .Values.global.nodeSelector }}
      containers: [${JSON.stringify({ name: "server", ...containers.authentik })}]
`;

async function authentikAtHome({ context, owner }: Bench): Promise<void> {
  const names = ["authentik", "login"];
  const values = { global: { nodeSelector: { [siteLabelKey]: "home" } } };
  for (const name of names) await addChart(owner, name, authentikTemplate);
  const chartOf = (name: string): string =>
    resource("k8s.helm.v4.Chart", name, { chart: folderOf(name), namespace: "default", values });
  writeProgram(owner, names.map(chartOf));
  checkEnd(context, await owner.hybrid(previewCommand), 1);
  context.check(
    "violations",
    violationsIn(summaryOf(owner)),
    names.map((name) => `critical-services-stay-on-vps: ${name}-server`),
  );
}

/** Replaces each directory of PATH that has Helm by links to its other programs. */
function hideHelm({ env }: Owner, scratch: string): void {
  const replaced = (directory: string, index: number): string => {
    if (!existsSync(path.join(directory, "helm"))) return directory;
    const links = path.join(scratch, `path-${index}`);
    mkdirSync(links);
    for (const name of readdirSync(directory).filter((program) => program !== "helm"))
      symlinkSync(path.join(directory, name), path.join(links, name));
    return links;
  };
  env["PATH"] = env["PATH"]?.split(path.delimiter).map(replaced).join(path.delimiter);
}

const helmOf = ({ project }: Owner): string => path.join(project, ".tools", "bin", "helm");

function isJson(text: string): boolean {
  try {
    return typeof JSON.parse(text) === "object";
  } catch {
    return false;
  }
}

async function withoutHelm(bench: Bench, mixed: Program, safe: readonly Workload[]): Promise<void> {
  const { context, owner } = bench;
  const helm = helmOf(owner);
  const checkInstalled = (): void => {
    const isLinked = existsSync(helm) && readlinkSync(helm).includes(context.stage.lab.directory);
    context.check("Helm is installed from the owner's cache", isLinked, true);
  };
  const release = spellings.find(({ name }) => name === "helm.v3.Release");
  const prepare = (workloads: readonly Workload[]): void => {
    writeProgram(owner, release?.write(workloads, bench) ?? []);
    rmSync(helm, { force: true });
  };
  prepare(mixed.workloads);
  await checkVerdict(bench, mixed);
  checkInstalled();

  // Without Helm, `charts-are-rendered` refuses these too.
  prepare(safe);
  setLimits(owner, limitsFor(safe));
  const end = await owner.hybrid(["preview", "--json"]);
  checkEnd(context, end, 0);
  context.check("--json prints one document", isJson(end.stdout) || end.stdout, true);
  checkInstalled();
}

async function run(context: DrillContext): Promise<void> {
  const seed = Number(process.env["SEED"] ?? 1);
  const random = randomNumbers(seed);
  const [mixed, safe] = [mixedProgram(random), safeWorkloads(random)];
  const expected = violationsOf(mixed.workloads, mixed.limits);
  context.measure(`violations with SEED=${seed}`, ["", ...expected].join("\n    "));

  const owner = new Owner(context.stage, {});
  writeProjectFiles(owner.project);
  writeIn(owner, `Pulumi.${stack}.yaml`, exampleText("hybrid"));
  hideHelm(owner, context.stage.lab.directory);
  await addChart(owner, chartName, workloadTemplate);
  const platformEuros = await context.step("the example alone", async () => {
    setLimits(owner, limitsFor([]));
    requireEnd(context, await owner.hybrid(previewCommand), 0);
    context.check("the project has Helm", existsSync(helmOf(owner)), false);
    return eurosIn(summaryOf(owner));
  });
  context.check("the example has an exact cost", platformEuros > 0, true);
  await withChartServer(owner, async (charts) => {
    const bench = { context, owner, charts, host: charts.host, platformEuros };
    await eachSpelling(bench, mixed);
    await context.step("safe workloads in all spellings", () => allSpellingsAtOnce(bench, safe));
    await context.step("a local chart has Authentik at home", () => authentikAtHome(bench));
    await context.step("Helm is missing", () => withoutHelm(bench, mixed, safe));
  });
}

export const spellingsDrill: Declaration = {
  name: "spellings",
  description:
    "generated workloads get the same verdict and cost as plain resources, patches, charts, HelmReleases, Kustomize and YAML: SEED=<number>",
  tools: ["pulumi", "talosctl", "helm", "kubectl"],
  run,
};
