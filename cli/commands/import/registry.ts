import { z } from "zod";
import { imageNameOf } from "../../../config/apps/imageName";
import { checksumOf } from "../../base/files/checksum";
import { RegistryClient } from "../../base/http/registryClient";

/* What a registry says about a public image, by the OCI distribution API. */

export interface ImageFacts {
  readonly digest: string;
  /** Empty for root. */
  readonly user: string;
  readonly tcpPorts: readonly number[];
  readonly volumes: readonly string[];
  /** The names of the variables that it sets. */
  readonly variables: readonly string[];
}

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
  config: z
    .object({
      User: z.string().nullish(),
      ExposedPorts: keys,
      Volumes: keys,
      Env: z.array(z.string()).nullish(),
    })
    .optional(),
});

const timeoutMs = 8_000;

/** @throws Error if the registry does not answer in time, or has no such public image for linux/amd64 */
export async function inspectImage(
  image: string,
  ...interruptions: readonly AbortSignal[]
): Promise<ImageFacts> {
  const { registry, repository, version } = imageNameOf(image);
  const signal = AbortSignal.any([AbortSignal.timeout(timeoutMs), ...interruptions]);
  const client = new RegistryClient(registry, { accept: manifestTypes.join(", ") });
  const get = async (resource: string): Promise<string> =>
    (await client.get(`${repository}/${resource}`, signal)).text;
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
    digest: `sha256:${checksumOf(top)}`,
    user: (config?.User ?? "").replace(/^(0|root)(:.*)?$/, ""),
    tcpPorts: Object.keys(config?.ExposedPorts ?? {})
      .filter((port) => /^\d+(\/tcp)?$/.test(port))
      .map((port) => Number.parseInt(port)),
    volumes: Object.keys(config?.Volumes ?? {}),
    variables: (config?.Env ?? []).map((entry) => entry.replace(/=.*/s, "")),
  };
}
