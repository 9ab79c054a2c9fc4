import { z } from "zod";
import { imageNameOf } from "../../../platform/apps/images/imageName";
import { readImage } from "../../base/http/registryImage";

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
  const signal = AbortSignal.any([AbortSignal.timeout(timeoutMs), ...interruptions]);
  const { digest, configuration } = await readImage(imageNameOf(image), () => signal);
  const { config } = configSchema.parse(configuration);
  return {
    digest,
    user: (config?.User ?? "").replace(/^(0|root)(:.*)?$/, ""),
    tcpPorts: Object.keys(config?.ExposedPorts ?? {})
      .filter((port) => /^\d+(\/tcp)?$/.test(port))
      .map((port) => Number.parseInt(port)),
    volumes: Object.keys(config?.Volumes ?? {}),
    variables: (config?.Env ?? []).map((entry) => entry.replace(/=.*/s, "")),
  };
}
