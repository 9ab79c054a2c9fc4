import { imageNameOf, repositoryOf } from "../../../config/apps/imageName";
import { releaseOf } from "../../../config/apps/tags";
import { imageVersion } from "../../../config/apps/version";
import { messageOf } from "../../../config/messageOf";
import { tagOf } from "../../../config/versions";
import { RegistryError } from "../../base/http/registryClient";
import { printable } from "../../base/terminal/printable";
import { UnavailableError } from "../../base/unavailableError";
import { inParallel } from "../../stack/inParallel";
import { hasLogin, type Logins } from "./logins";
import { newerTags } from "./newer";
import type { Pin } from "./pins";
import { contact, listTags } from "./tagList";

export interface PinResult extends Pick<Pin, "app" | "container" | "path" | "image"> {
  /** `unordered`: its tag is no version. `unknown`: the registry gave no list. */
  readonly state: "current" | "outdated" | "unordered" | "unknown";
  /** The versions are written as the key of `path` takes them. */
  readonly version: string;
  readonly newer?: string;
  readonly majors?: readonly string[];
  /** Why the state is unknown. */
  readonly reason?: string;
}

export interface Registries {
  /** Rejects if the registry gives no answer. */
  contact(registry: string): Promise<void>;
  tags(image: string, pin: Pin): Promise<readonly string[]>;
}

const contactSeconds = 4;

export const realRegistries = (logins: Logins, interruption: AbortSignal): Registries => ({
  contact: (registry) => contact(registry, contactSeconds, interruption),
  async tags(image, { pullSecret }) {
    const login = pullSecret && hasLogin(pullSecret, image) ? await logins(pullSecret) : undefined;
    return listTags(imageNameOf(image), login, interruption).catch((error: unknown) => {
      if (error instanceof RegistryError && error.status === 429)
        throw new Error(`${error.message}, its limit of requests. Fix: try again later`, {
          cause: error,
        });
      if (!(error instanceof RegistryError) || ![401, 403, 404].includes(error.status)) throw error;
      const fix = login
        ? `check the image's name, and the login in 'pullSecret'`
        : "check the image's name; a private image needs 'pullSecret'";
      throw new Error(`${error.message}. Fix: ${fix}`, { cause: error });
    });
  },
});

/** `fetch` has the cause of a failed connection in a second error. */
function reasonOf(error: unknown): string {
  const { name, cause } = error as Error;
  if (name === "TimeoutError") return "no answer in time";
  if (error instanceof UnavailableError) return printable(error.message);
  if (name !== "TypeError" || cause === undefined) return printable(messageOf(error));
  const { code, message } = cause as NodeJS.ErrnoException;
  return `no connection (${printable(code ?? message)})`;
}

/** No registry answers. */
export class OfflineError extends Error {}

const imagesOf = ({ image, together }: Pin): readonly string[] => [image, ...together];
const registryOf = (image: string): string => imageNameOf(image).registry;

/** The reason by each registry that gives no answer. @throws OfflineError if those are all */
async function unreachable(
  pins: readonly Pin[],
  registries: Registries,
): Promise<ReadonlyMap<string, string>> {
  const hosts = [...new Set(pins.flatMap(imagesOf).map(registryOf))];
  const answers = await Promise.allSettled(hosts.map((host) => registries.contact(host)));
  const failures = answers.flatMap((answer, index) =>
    answer.status === "rejected" ? [[hosts[index] ?? "", reasonOf(answer.reason)] as const] : [],
  );
  if (hosts.length === 0 || failures.length < hosts.length) return new Map(failures);
  throw new OfflineError(
    `no registry is reachable: ${failures.map((pair) => pair.join(": ")).join("; ")}. Fix: check the network of this machine, and the names of the images`,
  );
}

/** Registries limit the rate of requests. */
const parallelPins = 6;

/**
 * Compares each pin with the tags of its registry.
 *
 * @param onResult gets the tags that all images of a pin have
 * @throws OfflineError
 */
export async function lookUp(
  pins: readonly Pin[],
  registries: Registries,
  onResult: (pin: Pin, tags: readonly string[]) => void = () => undefined,
): Promise<readonly PinResult[]> {
  const ordered = pins.filter(({ image }) => releaseOf(tagOf(image)) !== undefined);
  const failures = await unreachable(ordered, registries);
  const lists = new Map<string, Promise<ReadonlySet<string>>>();
  const load = async (image: string, pin: Pin): Promise<ReadonlySet<string>> => {
    const failure = failures.get(registryOf(image));
    if (failure !== undefined) throw new Error(`${registryOf(image)}: ${failure}`);
    try {
      return new Set(await registries.tags(image, pin));
    } catch (error) {
      throw new Error(`${repositoryOf(image)}: ${reasonOf(error)}`, { cause: error });
    }
  };
  const tagsOf = (image: string, pin: Pin): Promise<ReadonlySet<string>> => {
    const key = JSON.stringify([repositoryOf(image), pin.pullSecret]);
    const list = lists.get(key) ?? load(image, pin);
    lists.set(key, list);
    return list;
  };
  const common = new Map<Pin, readonly string[]>();
  const resultOf = async (pin: Pin): Promise<PinResult> => {
    const { app, container, path, image } = pin;
    const written = (tag: string): string =>
      path.endsWith(".version") ? imageVersion(`${repositoryOf(image)}:${tag}`) : tag;
    const version = tagOf(image) === "" ? imageVersion(image) : written(tagOf(image));
    const known = { app, ...(container !== undefined && { container }), path, image, version };
    const current = releaseOf(tagOf(image));
    if (current === undefined) return { ...known, state: "unordered" };
    try {
      const [own = [], ...others] = await Promise.all(imagesOf(pin).map((one) => tagsOf(one, pin)));
      const tags = [...own].filter((tag) => others.every((other) => other.has(tag)));
      common.set(pin, tags);
      const { newer, majors } = newerTags(current, tags);
      if (newer === undefined && majors.length === 0) return { ...known, state: "current" };
      const found = {
        ...(newer !== undefined && { newer: written(newer) }),
        majors: majors.map(written),
      };
      return { ...known, state: "outdated", ...found };
    } catch (error) {
      return { ...known, state: "unknown", reason: messageOf(error) };
    }
  };
  return inParallel(pins, parallelPins, async (pin) => {
    const result = await resultOf(pin);
    onResult(pin, common.get(pin) ?? []);
    return result;
  });
}
