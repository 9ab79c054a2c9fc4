import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import type { InstalledChart } from "../../../catalog";
import { FixableError } from "../../../base/fixableError";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { messageOf } from "../../../base/messageOf";
import { run } from "../../../base/processes";
import { projectDirectory } from "../../../base/root";
import type { Call, Connection } from "../kubernetes/connection";
import { untilAnswered } from "../kubernetes/lostRequests";

const downloadSeconds = 120;

async function download(entry: InstalledChart, directory: string): Promise<void> {
  const { name, chart, repository, version } = entry;
  const source = [chart, "--version", version, ...(repository ? ["--repo", repository] : [])];
  const PATH = [process.env["PATH"], path.join(projectDirectory(), ".tools", "bin")].join(
    path.delimiter,
  );
  const failure = (reason: string): Error =>
    new Error(
      `${name} ${version}: cannot download its CRDs: ${reason}, then run 'hybrid up' again`,
    );
  const { code, stderr } = await run(
    "helm",
    ["pull", ...source, "--untar", "--untardir", directory],
    {
      timeoutSeconds: downloadSeconds,
      env: { ...process.env, PATH },
    },
  ).catch((error: unknown) => {
    throw failure(messageOf(error));
  });
  if (code === 0) return;
  const reason = stderr.trim() || `no response within ${downloadSeconds} s`;
  throw failure(`${reason}. Fix: check the connection to ${repository ?? chart}`);
}

/** The CRDs in the directory `crds` of a chart. `helm show crds` would add those of disabled subcharts. */
async function definitionsOf(chart: InstalledChart): Promise<readonly KubernetesObject[]> {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-chart-"));
  try {
    await download(chart, directory);
    const crds = path.join(directory, chart.name, "crds");
    return (existsSync(crds) ? readdirSync(crds, { recursive: true, encoding: "utf8" }) : [])
      .filter((file) => /\.(ya?ml|json)$/.test(file))
      .flatMap((file) => parseAllDocuments(readFileSync(path.join(crds, file), "utf8")))
      .map((document) => document.toJS() as KubernetesObject | null)
      .filter((object) => object !== null)
      .filter(({ kind }) => kind === "CustomResourceDefinition");
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Applies the CRDs that Helm installs but never updates. If the API server rejects one, none changes. */
export async function applyDefinitions(api: Connection, chart: InstalledChart): Promise<void> {
  const definitions = await definitionsOf(chart);
  for (const dryRun of ["All", undefined]) {
    for (const body of definitions) {
      const name = body.metadata?.name ?? "";
      const apply: Call = {
        method: "PATCH",
        path: `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${name}`,
        query: { fieldManager: "hybrid", force: "true", dryRun },
        contentType: "application/apply-patch+yaml",
        body,
      };
      try {
        // A server-side apply is its own look: it changes nothing in a CRD that already has this content.
        await untilAnswered(() => api.ask(apply));
      } catch (error) {
        throw new FixableError(
          `${chart.name} ${chart.version}: cannot apply the CRD ${name}: ${messageOf(error)}`,
          "follow the chart's upgrade notes, then run 'hybrid up' again",
          { cause: error },
        );
      }
    }
  }
}
