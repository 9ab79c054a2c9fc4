import { RegistryClient, RegistryError, registryUrl } from "../../../cli/base/http/registryClient";
import { acceptedTypes, manifestTypes } from "../../../cli/base/http/registryImage";
import { messageOf } from "../../../base/messageOf";
import { imageNameOf } from "../../../platform/apps/images/imageName";

/* Asks the registries whether images exist, without a login. */

export interface Limits {
  readonly contactSeconds: number;
  /** The Image Factory builds an installer at its first request. */
  readonly imageSeconds: number;
}

interface Finding {
  readonly verdict: "MISSING" | "NOT CHECKED";
  readonly images: readonly string[];
  readonly reason: string;
}

/** Docker Hub and others deny access to a repository that does not exist. */
const missingStatuses = [401, 403, 404];
const rateLimited = 429;

const within = (seconds: number, signal: AbortSignal): AbortSignal =>
  AbortSignal.any([signal, AbortSignal.timeout(seconds * 1_000)]);

/** A proxy that denies all requests must not make each image missing. */
async function requireRegistry(registry: string, signal: AbortSignal): Promise<void> {
  const { status, body } = await fetch(registryUrl(registry), { signal });
  await body?.cancel();
  if (status !== 200 && status !== 401) throw new Error(`it returned the status ${status}`);
}

/** Docker Hub counts a GET of a manifest as a pull, but no HEAD. */
async function requireImage(image: string, signal: AbortSignal): Promise<void> {
  const { registry, repository, version } = imageNameOf(image);
  const client = new RegistryClient({ registry, repository }, { accept: acceptedTypes });
  const { headers } = await client.get(`manifests/${version}`, signal, "HEAD");
  const [type = ""] = (headers.get("content-type") ?? "").split(";");
  if (!manifestTypes.includes(type.trim())) throw new Error("its answer is no manifest");
}

/** Asks for one image at a time. A rate limit or a failed connection ends the requests. */
async function askRegistry(
  registry: string,
  images: readonly string[],
  { contactSeconds, imageSeconds }: Limits,
  signal: AbortSignal,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  let asked = 0;
  try {
    await requireRegistry(registry, within(contactSeconds, signal));
    for (const image of images) {
      await requireImage(image, within(imageSeconds, signal)).catch((error: unknown) => {
        if (!(error instanceof RegistryError) || error.status === rateLimited) throw error;
        const verdict = missingStatuses.includes(error.status) ? "MISSING" : "NOT CHECKED";
        findings.push({ verdict, images: [image], reason: error.message });
      });
      asked += 1;
    }
  } catch (error) {
    signal.throwIfAborted();
    const reason = messageOf((error as Error).cause ?? error);
    findings.push({ verdict: "NOT CHECKED", images: images.slice(asked), reason });
  }
  return findings;
}

/** A line for each image that is missing or not checked, the totals, and the exit code. */
export async function checkImages(
  images: readonly string[],
  signal: AbortSignal,
  progress: (step: string) => void,
  limits: Limits = { contactSeconds: 10, imageSeconds: 120 },
): Promise<{ readonly report: string; readonly code: 0 | 1 | 2 }> {
  const all = [...new Set(images)].toSorted();
  const registries = [...new Set(all.map((image) => imageNameOf(image).registry))];
  progress(`asking ${registries.join(", ")} for ${all.length} images`);
  const answers = registries.map((registry) => {
    const own = all.filter((image) => imageNameOf(image).registry === registry);
    return askRegistry(registry, own, limits, signal);
  });
  const findings = (await Promise.all(answers)).flat();
  const lines = findings.map(({ verdict, images: [first, ...others], reason }) => {
    const more = others.length > 0 ? ` and ${others.length} more of its registry` : "";
    return `${first}${more}: ${verdict}: ${reason}`;
  });
  const count = (verdict: Finding["verdict"]): number =>
    findings.flatMap((one) => (one.verdict === verdict ? one.images : [])).length;
  const [missing, unchecked] = [count("MISSING"), count("NOT CHECKED")];
  let code: 0 | 1 | 2 = 0;
  if (missing > 0) code = 1;
  else if (unchecked > 0) code = 2;
  const fix = [
    "",
    ". Fix: pin a tag that exists (docs/development/versions.md)",
    ". Fix: check the connection, or wait for the end of a rate limit (status 429)",
  ][code];
  const totals = `images: ${all.length - missing - unchecked} exist, ${missing} missing, ${unchecked} not checked${fix}`;
  return { report: `${[...lines, totals].join("\n")}\n`, code };
}
