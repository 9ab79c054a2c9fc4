import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { cacheDirectory } from "../../../../base/cacheDirectory";
import { outputOf } from "../../../../base/processes";
import { registryContent, sendContent } from "../../../support/chartRegistry";
import type { Owner } from "../../harness/owner";
import { programOf } from "../daemons/prerequisites";
import { writeIn } from "./program";

/* An owner's charts: as folders and archives in the project, and in a repository and an OCI registry on loopback. */

export const chartVersion = "1.0.0";

/** Both are relative to the project. */
export const folderOf = (chart: string): string => `./charts/${chart}`;
export const archiveOf = (chart: string): string => `${folderOf(chart)}-${chartVersion}.tgz`;

/** Writes a chart of one template, and publishes it. */
export async function addChart(owner: Owner, chart: string, template: string): Promise<void> {
  const metadata = { apiVersion: "v2", name: chart, version: chartVersion };
  writeIn(owner, `${folderOf(chart)}/Chart.yaml`, JSON.stringify(metadata));
  writeIn(owner, `${folderOf(chart)}/templates/all.yaml`, template);
  const options = { cwd: path.join(owner.project, "charts"), env: owner.env };
  await outputOf(programOf("helm"), ["package", chart], options);
  await outputOf(programOf("helm"), ["repo", "index", "."], options);
}

export function emptyChartCache({ env }: Owner): void {
  rmSync(path.join(cacheDirectory(env), "charts"), { recursive: true, force: true });
}

/** A file of the repository, or a manifest or a blob of the registry. */
function contentAt(project: string, url: string): Buffer | undefined {
  const [, chart, reference = ""] = /^\/v2\/([\w-]+)\/(?:manifests|blobs)\/(.+)$/.exec(url) ?? [];
  const file = path.join(project, chart ? archiveOf(chart) : folderOf(path.basename(url)));
  if (!existsSync(file)) return undefined;
  const content = readFileSync(file);
  if (chart === undefined) return content;
  return registryContent({ name: chart, version: chartVersion }, content, reference);
}

export interface ChartServer {
  /** With its port, for `http://` and `oci://`. */
  readonly host: string;
  /** The paths so far. */
  readonly requests: string[];
  /** Then it answers each request with 503. */
  isDown: boolean;
}

/** Serves the charts of `addChart` for the duration of some work. */
export async function withChartServer(
  { project }: Owner,
  work: (charts: ChartServer) => Promise<void>,
): Promise<void> {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const charts: ChartServer = { host, requests: [], isDown: false };
  server.on("request", ({ url = "" }, response) => {
    charts.requests.push(url);
    if (charts.isDown) return void response.writeHead(503).end();
    sendContent(response, contentAt(project, url));
  });
  await work(charts).finally(() => server.close());
}
