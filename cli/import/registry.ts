import { createHash } from "node:crypto";
import { z } from "zod";
import { type ImageName, imageNameOf } from "../../config/apps/imageName";
import { redirectLimit, redirectTarget } from "../shared/redirect";

/* What a registry says about a public image, by the OCI distribution API. */

export interface ImageFacts {
  readonly digest: string;
  /** Empty for root. */
  readonly user: string;
  readonly tcpPorts: readonly number[];
  readonly volumes: readonly string[];
}

export { type ImageName, imageNameOf };

const manifestTypes = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.docker.distribution.manifest.v2+json",
];

const digestSchema = z.string().regex(/^sha256:[0-9a-f]{64}$/);
const platform = z.object({ os: z.string(), architecture: z.string() });
const manifestSchema = z.object({
  manifests: z.array(z.object({ digest: digestSchema, platform: platform.optional() })).optional(),
  config: z.object({ digest: digestSchema }).optional(),
});
const keys = z.record(z.string(), z.unknown()).nullish();
const configSchema = z.object({
  config: z.object({ User: z.string().nullish(), ExposedPorts: keys, Volumes: keys }).optional(),
});
const tokenSchema = z.object({ token: z.string().optional(), access_token: z.string().optional() });

const timeoutMs = 8_000;

/** As `fetch`, which would also follow a redirect to `http:`. Only the first host gets the headers. */
async function request(
  first: URL,
  signal: AbortSignal,
  headers = new Headers(),
): Promise<Response> {
  for (let [url, count] = [first, 0]; ; count += 1) {
    const own = url.origin === first.origin && { headers };
    const response = await fetch(url, { ...own, signal, redirect: "manual" });
    const location = response.headers.get("location");
    if (response.ok || location === null || count === redirectLimit) return response;
    await response.body?.cancel();
    url = redirectTarget(url, location);
  }
}

async function anonymousToken(challenge: string, signal: AbortSignal): Promise<string> {
  const fields = new Map([...challenge.matchAll(/(\w+)="([^"]*)"/g)].map(([, a, b]) => [a, b]));
  if (!/^bearer /i.test(challenge)) throw new Error("it needs a login");
  const url = new URL(fields.get("realm") ?? "");
  for (const key of ["service", "scope"]) url.searchParams.set(key, fields.get(key) ?? "");
  const response = await request(url, signal);
  if (!response.ok) throw new Error("it needs a login");
  const answer = tokenSchema.parse(await response.json());
  return answer.token ?? answer.access_token ?? "";
}

/** @throws Error if the registry does not answer in time, or has no such public image for linux/amd64 */
export async function inspectImage(image: string): Promise<ImageFacts> {
  const { registry, repository, version } = imageNameOf(image);
  // As Docker does, it uses plain HTTP only for this machine.
  const scheme = /^(localhost|127(\.\d+){3})(:|$)/.test(registry) ? "http" : "https";
  const host = registry === "docker.io" ? "registry-1.docker.io" : registry;
  const signal = AbortSignal.timeout(timeoutMs);
  const headers = new Headers({ accept: manifestTypes.join(", ") });
  const get = async (resource: string): Promise<string> => {
    const url = `${scheme}://${host}/v2/${repository}/${resource}`;
    const response = await request(new URL(url), signal, headers);
    const challenge = response.headers.get("www-authenticate");
    if (response.status === 401 && challenge !== null && !headers.has("authorization")) {
      headers.set("authorization", `Bearer ${await anonymousToken(challenge, signal)}`);
      return get(resource);
    }
    if (!response.ok) throw new Error(`it returned the status ${response.status}`);
    return response.text();
  };
  const parse = (text: string): z.infer<typeof manifestSchema> =>
    manifestSchema.parse(JSON.parse(text));

  const top = await get(`manifests/${version}`);
  const { manifests, config: single } = parse(top);
  const chosen = manifests?.find(
    ({ platform }) => platform?.os === "linux" && platform.architecture === "amd64",
  );
  const blob =
    chosen === undefined ? single : parse(await get(`manifests/${chosen.digest}`)).config;
  if (blob === undefined) throw new Error("it has no image for linux/amd64");
  const { config } = configSchema.parse(JSON.parse(await get(`blobs/${blob.digest}`)));
  return {
    digest: `sha256:${createHash("sha256").update(top).digest("hex")}`,
    user: (config?.User ?? "").replace(/^(0|root)(:.*)?$/, ""),
    tcpPorts: Object.keys(config?.ExposedPorts ?? {})
      .filter((port) => /^\d+(\/tcp)?$/.test(port))
      .map((port) => Number.parseInt(port)),
    volumes: Object.keys(config?.Volumes ?? {}),
  };
}
