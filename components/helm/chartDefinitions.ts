import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import type { InstalledChart } from "../../catalog";
import { type Json, textAt } from "../../config/base/json";
import { messageOf } from "../../config/base/messageOf";
import { run } from "../../config/base/processes";
import { projectDirectory } from "../../config/base/root";
import type { Connection } from "../kubernetes/connection";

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
async function definitionsOf(chart: InstalledChart): Promise<readonly Json[]> {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-chart-"));
  try {
    await download(chart, directory);
    const crds = path.join(directory, chart.name, "crds");
    return (existsSync(crds) ? readdirSync(crds, { recursive: true, encoding: "utf8" }) : [])
      .filter((file) => /\.(ya?ml|json)$/.test(file))
      .flatMap((file) => parseAllDocuments(readFileSync(path.join(crds, file), "utf8")))
      .map((document) => document.toJS() as Json)
      .filter((object) => textAt(object, "kind") === "CustomResourceDefinition");
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Applies the CRDs that Helm installs but never updates. If the API server rejects one, none changes. */
export async function applyDefinitions(api: Connection, chart: InstalledChart): Promise<void> {
  const definitions = await definitionsOf(chart);
  for (const dryRun of ["All", undefined]) {
    for (const body of definitions) {
      const name = textAt(body, "metadata", "name");
      try {
        await api.ask({
          method: "PATCH",
          path: `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${name}`,
          query: { fieldManager: "hybrid", force: "true", dryRun },
          contentType: "application/apply-patch+yaml",
          body,
        });
      } catch (error) {
        throw new Error(
          `${chart.name} ${chart.version}: cannot apply the CRD ${name}: ${messageOf(error)}. ` +
            "Fix: follow the chart's upgrade notes, then run 'hybrid up' again",
          { cause: error },
        );
      }
    }
  }
}
