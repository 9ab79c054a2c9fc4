import { hash } from "node:crypto";
import type { ServerResponse } from "node:http";

/* What Helm needs of an OCI registry to pull a chart. */

const digestOf = (blob: Buffer): string => `sha256:${hash("sha256", blob)}`;

const descriptorOf = (type: string, blob: Buffer): object => ({
  mediaType: `application/vnd.cncf.helm.${type}`,
  digest: digestOf(blob),
  size: blob.length,
});

/** The manifest or a blob of a chart. @param reference the chart's version, or a digest */
export function registryContent(
  { name, version }: { readonly name: string; readonly version: string },
  archive: Buffer,
  reference: string,
): Buffer | undefined {
  const config = Buffer.from(JSON.stringify({ apiVersion: "v2", name, version }));
  const layers = [descriptorOf("chart.content.v1.tar+gzip", archive)];
  const manifest = Buffer.from(
    JSON.stringify({ schemaVersion: 2, config: descriptorOf("config.v1+json", config), layers }),
  );
  if (reference === version) return manifest;
  return [manifest, config, archive].find((blob) => digestOf(blob) === reference);
}

/** Without content, the status is 404. Helm ignores these headers on a file of a repository. */
export function sendContent(response: ServerResponse, content: Buffer | undefined): void {
  if (content === undefined) return void response.writeHead(404).end();
  const headers = {
    "Content-Type": "application/vnd.oci.image.manifest.v1+json",
    "Content-Length": content.length,
    "Docker-Content-Digest": digestOf(content),
  };
  response.writeHead(200, headers).end(content);
}
