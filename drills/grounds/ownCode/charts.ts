import { hash } from "node:crypto";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { cacheDirectory } from "../../../config/base/cacheDirectory";
import { outputOf } from "../../../config/base/processes";
import type { Owner } from "../../harness/owner";
import { programOf } from "../daemons/prerequisites";
import { writeIn } from "./program";

/* An owner's charts: as folders and archives in the project, and in a repository and an OCI registry on loopback. */

export const chartVersion = "1.0.0";

/** Both are relative to the project. */
export const folderOf = (chart: string): string => `./charts/${chart}`;
export const archiveOf = (chart: string): string => `${folderOf(chart)}-${chartVersion}.tgz`;

const metadataOf = (name: string): string =>
  JSON.stringify({ apiVersion: "v2", name, version: chartVersion });

/** Writes a chart of one template, and publishes it. */
export async function addChart(owner: Owner, chart: string, template: string): Promise<void> {
  writeIn(owner, `${folderOf(chart)}/Chart.yaml`, metadataOf(chart));
  writeIn(owner, `${folderOf(chart)}/templates/all.yaml`, template);
  const options = { cwd: path.join(owner.project, "charts"), env: owner.env };
  await outputOf(programOf("helm"), ["package", chart], options);
  await outputOf(programOf("helm"), ["repo", "index", "."], options);
}

export function emptyChartCache({ env }: Owner): void {
  rmSync(path.join(cacheDirectory(env), "charts"), { recursive: true, force: true });
}

const digestOf = (blob: Buffer): string => `sha256:${hash("sha256", blob)}`;

const descriptorOf = (type: string, blob: Buffer): object => ({
  mediaType: `application/vnd.cncf.helm.${type}`,
  digest: digestOf(blob),
  size: blob.length,
});

/** A file of the repository, or a manifest or a blob of the registry. */
function contentAt(project: string, url: string): Buffer | undefined {
  const [, chart, reference] = /^\/v2\/([\w-]+)\/(?:manifests|blobs)\/(.+)$/.exec(url) ?? [];
  const file = path.join(project, chart ? archiveOf(chart) : folderOf(path.basename(url)));
  if (!existsSync(file)) return undefined;
  const content = readFileSync(file);
  if (chart === undefined) return content;
  const config = Buffer.from(metadataOf(chart));
  const layers = [descriptorOf("chart.content.v1.tar+gzip", content)];
  const manifest = Buffer.from(
    JSON.stringify({ schemaVersion: 2, config: descriptorOf("config.v1+json", config), layers }),
  );
  if (reference === chartVersion) return manifest;
  return [manifest, config, content].find((blob) => digestOf(blob) === reference);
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
    const content = contentAt(project, url);
    if (content === undefined) return void response.writeHead(404).end();
    const headers = {
      "Content-Type": "application/vnd.oci.image.manifest.v1+json",
      "Content-Length": content.length,
      "Docker-Content-Digest": digestOf(content),
    };
    response.writeHead(200, headers).end(content);
  });
  await work(charts).finally(() => server.close());
}
