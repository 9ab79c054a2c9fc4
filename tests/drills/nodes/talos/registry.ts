import { once } from "node:events";
import { createServer } from "node:http";
import type { Image } from "../../grounds/daemons/registry/image";

/** Serves images by plain HTTP. @param imageOf gets a repository, and returns its image of every tag, or the status of a refusal */
export async function serveRegistry(
  address: string,
  imageOf: (repository: string) => Image | number,
): Promise<void> {
  const server = createServer(({ url = "" }, response) => {
    const image = imageOf(/^\/v2\/(.*)\/(?:manifests|blobs)\//.exec(url)?.[1] ?? "");
    if (typeof image === "number") return void response.writeHead(image).end();
    const digest = /sha256:\w+/.exec(url)?.[0] ?? image.digest;
    const part = image.parts.get(digest);
    if (part === undefined) return void response.writeHead(404).end();
    response.writeHead(200, {
      "content-type": part.mediaType,
      "content-length": part.content.length,
      "docker-content-digest": digest,
    });
    response.end(part.content);
  });
  await once(server.listen(80, address), "listening");
}
