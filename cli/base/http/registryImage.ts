import { z } from "zod";
import type { ImageName } from "../../../platform/apps/images/imageName";
import type { Json } from "../../../base/json";
import { checksumOf } from "../files/checksum";
import { RegistryClient, type RegistryLogin } from "./registryClient";

export const manifestTypes: readonly string[] = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.docker.distribution.manifest.v2+json",
];

/** The header `Accept` of containerd. Without a type in it, a registry hides or converts a manifest. */
export const acceptedTypes: string = [...manifestTypes, "*/*"].join(", ");

const digest = z.string().regex(/^sha(256|384|512):[0-9a-f]{64,128}$/);
const platform = z.object({ os: z.string().default("linux"), architecture: z.string() });
const manifestSchema = z.object({
  manifests: z.array(z.object({ digest, platform: platform.optional() })).default([]),
  config: z.object({ digest }).optional(),
});

type Manifest = z.infer<typeof manifestSchema>;

/** An index can list further indexes. */
const maximumIndexDepth = 4;

/** The entry of an index that a node pulls: that for linux/amd64, or else one that names no platform. */
const entryForNodes = ({ manifests }: Manifest): Manifest["manifests"][number] | undefined =>
  manifests.find(
    (entry) => entry.platform?.os === "linux" && entry.platform.architecture === "amd64",
  ) ?? manifests.find((entry) => entry.platform === undefined);

/**
 * The digest of an image, and its configuration for linux/amd64.
 *
 * @param signalOf gives each request its limit
 * @param options `orFirst` accepts an image for other platforms only
 */
export async function readImage(
  { registry, repository, version }: ImageName,
  signalOf: () => AbortSignal,
  { login, orFirst = false }: { login?: RegistryLogin | undefined; orFirst?: boolean } = {},
): Promise<{ readonly digest: string; readonly configuration: Json }> {
  const client = new RegistryClient({ registry, repository }, { accept: acceptedTypes, login });
  const get = async (resource: string): Promise<string> =>
    (await client.get(resource, signalOf())).text;
  const parse = (text: string): Manifest => {
    const { data } = manifestSchema.safeParse(JSON.parse(text));
    if (data?.config === undefined && !data?.manifests.length)
      throw new Error("its answer is no manifest");
    return data;
  };
  const top = await get(`manifests/${version.replaceAll(/[^\w.:-]/g, "")}`);
  let manifest = parse(top);
  for (let depth = 0; depth < maximumIndexDepth; depth += 1) {
    const chosen = entryForNodes(manifest) ?? (orFirst ? manifest.manifests[0] : undefined);
    if (chosen === undefined) break;
    manifest = parse(await get(`manifests/${chosen.digest}`));
  }
  const blob = manifest.config;
  if (blob === undefined) throw new Error("it has no image for linux/amd64");
  const configuration = JSON.parse(await get(`blobs/${blob.digest}`)) as Json;
  return { digest: `sha256:${checksumOf(top)}`, configuration };
}
