// @lazyImports
import { isExactVersion } from "./chartVersion";
import { challengesIn, parseToken, tokenUrl } from "../http/challenge";
import { StatusError } from "../http/downloadChunks";
import { listAt } from "../lists";
import { textOrEmpty, toStrings, valueAt } from "../values";
import type { ChartSource, PublishedChart } from "./chartSource";
import { isLoopback } from "./downloads";
import { RenderFailure } from "./errors";
import type { RenderOptions } from "./renderer";
import { selectVersion } from "./selectVersion";
import { needsCredentials, type Transfers } from "./transfers";

const manifestType = "application/vnd.oci.image.manifest.v1+json";
const archiveTypes = [
  "application/vnd.cncf.helm.chart.content.v1.tar+gzip",
  "application/tar+gzip",
];

/** One repository of a registry, for a client without a login. */
class Repository {
  public readonly base: URL;
  public authorization: string | undefined;
  readonly #name: string;
  readonly #transfers: Transfers;

  public constructor(origin: string, name: string, transfers: Transfers) {
    this.base = new URL(`/v2/${name}/`, origin);
    this.#name = name;
    this.#transfers = transfers;
  }

  /** @param resource a path below the repository */
  public async read(resource: string): Promise<unknown> {
    const url = new URL(resource, this.base);
    const request = (): Promise<Buffer> => {
      const { authorization } = this;
      return this.#transfers.get(url, {
        accept: `${manifestType}, application/json`,
        ...(authorization && { authorization }),
      });
    };
    const answer = await request().catch(async (error: unknown) => {
      await this.#answerChallenge(error);
      return request();
    });
    try {
      return JSON.parse(answer.toString());
    } catch {
      throw new Error("the answer is no JSON");
    }
  }

  /** Most registries give everyone a token for a public chart. */
  async #answerChallenge(error: unknown): Promise<void> {
    if (!(error instanceof StatusError) || error.status !== 401) throw error;
    const bearer = challengesIn(error.headers).find(({ scheme }) => scheme === "bearer");
    if (bearer === undefined) throw error;
    const service = tokenUrl(bearer, `repository:${this.#name}:pull`);
    const answer = await this.#transfers.get(service).catch((refusal: unknown) => {
      throw refusal instanceof StatusError && refusal.status === 403 ? needsCredentials() : refusal;
    });
    this.authorization = `Bearer ${parseToken(answer.toString())}`;
  }
}

/** A tag has `_` for the `+` of a version. A registry can list its tags in pages. */
async function versionsIn(repository: Repository): Promise<readonly string[]> {
  const tags = new Set<string>();
  for (let query = ""; ;) {
    const page = toStrings(valueAt(await repository.read(`tags/list${query}`), "tags"));
    if (page.every((tag) => tags.has(tag))) break;
    for (const tag of page) tags.add(tag);
    query = `?last=${encodeURIComponent(page.at(-1) ?? "")}`;
  }
  return [...tags].map((tag) => tag.replaceAll("_", "+")).filter(isExactVersion);
}

/**
 * Looks a chart up in an OCI registry.
 *
 * @param source its `chart` is `oci://<host>/<name>`, and can end with `:<tag>` or `@<digest>`
 * @throws RenderError or MissingProgramError
 */
export function findInRegistry(
  { chart, version = "", plainHttp }: ChartSource,
  transfers: Transfers,
  options: RenderOptions,
): Promise<PublishedChart> {
  const { host, pathname, username, password } = new URL(chart);
  if (username + password !== "") throw needsCredentials();
  const [, name = "", tag, digest] = /^\/([^:@]*)(?::([^@]*))?(?:@(.*))?$/.exec(pathname) ?? [];
  const scheme = plainHttp === true || isLoopback(chart) ? "http" : "https";
  const origin = `${scheme}://${host === "docker.io" ? "registry-1.docker.io" : host}`;
  const repository = new Repository(origin, name, transfers);
  const versionOfRange = async (): Promise<string> => {
    const selected = await selectVersion(await versionsIn(repository), version, options);
    if (selected !== undefined) return selected;
    const problem = `${host} has no version of the chart that matches "${version || "*"}"`;
    throw new RenderFailure(problem, "correct the chart's name or version");
  };
  // Helm takes `1.2` for a tag too.
  const isTag = isExactVersion(version) || /^v?\d+(\.\d+)?$/.test(version);
  return transfers.retried("the manifest", repository.base, async () => {
    const reference = digest ?? tag ?? (isTag ? version : await versionOfRange());
    const manifest = await repository.read(`manifests/${reference.replaceAll("+", "_")}`);
    const layer = listAt(manifest, "layers").find((candidate) =>
      archiveTypes.includes(textOrEmpty(valueAt(candidate, "mediaType"))),
    );
    const blob = textOrEmpty(valueAt(layer, "digest"));
    if (!/^sha\d+:[\da-f]+$/.test(blob)) throw new Error("the answer is no manifest of a chart");
    return {
      url: new URL(`blobs/${blob}`, repository.base),
      digest: blob.replace(/^sha256:/, ""),
      authorization: repository.authorization,
    };
  });
}
