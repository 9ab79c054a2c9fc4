import { once } from "node:events";
import { type IncomingMessage, request, type ServerResponse } from "node:http";
import { createServer, type ServerOptions } from "node:https";
import { type Image, newImage } from "../../grounds/daemons/registry/image";

/** Port 443 of the drill: the public registries, with anonymous tokens, and the Gateway. */
export class Internet {
  /** Whether the public registries respond. */
  public isUp = true;
  /** Digests that the public registries have sent, with the name of the client. */
  public readonly downloads: { readonly digest: string; readonly client: string }[] = [];
  readonly #images = new Map<string, Image>();

  /** @param routes ports of the Gateway's backends by host name */
  public constructor(private readonly routes: ReadonlyMap<string, number>) {}

  public async listen(tls: ServerOptions): Promise<void> {
    const server = createServer(tls, (incoming, response) => {
      const { method, url: path, headers } = incoming;
      const port = this.routes.get(headers.host ?? "");
      if (port !== undefined) {
        const backend = request({ host: "127.0.0.1", port, method, path, headers }, (answer) => {
          answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
        });
        incoming.pipe(backend).on("error", () => response.destroy());
      } else if (this.isUp) this.#serve(incoming, response);
      else response.destroy();
    });
    await once(server.listen(443, "127.0.0.1"), "listening");
  }

  /** Publishes a new image under every tag of a repository. One called `private` needs a login. */
  public publish(repository: string): Image {
    const image = newImage();
    this.#images.set(repository.replace(/^docker\.io/, "registry-1.docker.io"), image);
    return image;
  }

  #serve({ method, url = "", headers }: IncomingMessage, response: ServerResponse): ServerResponse {
    const { host = "", authorization, "user-agent": agent = "" } = headers;
    if (url.startsWith("/token")) {
      // containerd posts its login.
      const token = method === "POST" ? "owner" : "anonymous";
      return response.end(JSON.stringify({ token, access_token: token }));
    }
    const [, name = "", reference = ""] =
      /^\/v2\/(.+)\/(?:manifests|blobs)\/([^?]+)/.exec(url) ?? [];
    if (authorization === undefined || (name === "private" && authorization !== "Bearer owner")) {
      const challenge = `Bearer realm="https://${host}/token",service="${host}"`;
      return response.writeHead(401, { "www-authenticate": challenge }).end();
    }
    const image = this.#images.get(`${host}/${name}`);
    const digest = reference.startsWith("sha256:") ? reference : (image?.digest ?? "");
    const part = image?.parts.get(digest);
    if (part === undefined) return response.writeHead(404).end();
    const client = agent.startsWith("containerd") ? "node" : "cache";
    if (method === "GET") this.downloads.push({ digest, client });
    response.writeHead(200, {
      "content-type": part.mediaType,
      "content-length": part.content.length,
      "docker-content-digest": digest,
    });
    return response.end(part.content);
  }
}
