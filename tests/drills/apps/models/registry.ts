import { createReadStream, statSync } from "node:fs";
import type { RequestListener } from "node:http";

/** Ollama expects that a registry redirects to another host for its blobs. */
export const [registryHost, blobHost] = ["models.example.org", "blobs.example.org"];

/** Serves the model `small` of a store of Ollama under every name that is not refused. */
export const registryOf =
  (store: string, refused: ReadonlySet<string>): RequestListener =>
  ({ url = "", method, headers }, response) => {
    const [name = "", kind, digest = ""] = url.split("/").slice(3);
    if (refused.has(name)) return void response.writeHead(404).end();
    if (kind === "blobs" && method === "GET" && headers.host === registryHost)
      return void response.writeHead(307, { location: `https://${blobHost}${url}` }).end();
    const file =
      kind === "blobs"
        ? `${store}/blobs/${digest.replace(":", "-")}`
        : `${store}/manifests/registry.ollama.ai/library/small/latest`;
    const [start = 0, end = statSync(file).size - 1] =
      headers.range?.match(/\d+/g)?.map(Number) ?? [];
    response.writeHead(headers.range ? 206 : 200, { "content-length": end - start + 1 });
    if (method === "HEAD") response.end();
    else createReadStream(file, { start, end }).pipe(response);
  };
