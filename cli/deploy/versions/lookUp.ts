import { FixableError } from "../../../base/fixableError";
import { ConnectionError } from "../../../base/http/client";
import { imageNameOf, repositoryOf } from "../../../platform/apps/images/imageName";
import { imageVersion } from "../../../platform/apps/images/version";
import { messageOf } from "../../../base/messageOf";
import { tagOf } from "../../../base/versions";
import { RegistryError } from "../../base/http/registryClient";
import { printable } from "../../base/terminal/printable";
import { inParallel } from "../../../base/inParallel";
import { type Choice, choose, isComparable } from "./choice";
import { hasLogin, type Logins } from "./logins";
import type { Pin } from "./pins";
import { type Build, contact, listTags, readBuild } from "./tagList";

export interface PinResult extends Choice, Pick<Pin, "app" | "container" | "path" | "image"> {
  /** The versions are written as the key of `path` takes them. */
  readonly version: string;
}

export interface Registries {
  /** Rejects if the registry gives no answer. */
  contact(registry: string): Promise<void>;
  tags(image: string, pin: Pin): Promise<readonly string[]>;
  build(image: string, pin: Pin): Promise<Build>;
}

const contactSeconds = 4;

export function realRegistries(logins: Logins, interruption: AbortSignal): Registries {
  const withLogin =
    <T>(read: (...args: Parameters<typeof readBuild>) => Promise<T>) =>
    async (image: string, { pullSecret }: Pin): Promise<T> => {
      const login =
        pullSecret && hasLogin(pullSecret, image) ? await logins(pullSecret) : undefined;
      return read(imageNameOf(image), login, interruption).catch((error: unknown) => {
        if (error instanceof RegistryError && error.status === 429)
          throw new FixableError(`${error.message}, its limit of requests`, "try again later", {
            cause: error,
          });
        if (!(error instanceof RegistryError) || ![401, 403, 404].includes(error.status))
          throw error;
        const fix = login
          ? `check the image's name, and the login in 'pullSecret'`
          : "check the image's name; a private image needs 'pullSecret'";
        throw new FixableError(error.message, fix, { cause: error });
      });
    };
  return {
    contact: (registry) => contact(registry, contactSeconds, interruption),
    tags: withLogin(listTags),
    build: withLogin(readBuild),
  };
}

function reasonOf(error: unknown): string {
  if ((error as Error).name === "TimeoutError") return "no answer in time";
  return error instanceof ConnectionError
    ? `no connection (${printable(error.code ?? error.message)})`
    : printable(messageOf(error));
}

/** No registry answers. */
export class OfflineError extends FixableError {}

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
    `no registry is reachable: ${failures.map((pair) => pair.join(": ")).join("; ")}`,
    "check the network of this machine, and the names of the images",
  );
}

/** Registries limit the rate of requests. */
const parallelPins = 6;

/**
 * Compares each pin with the tags of its registry.
 *
 * @throws OfflineError
 */
export async function lookUp(
  pins: readonly Pin[],
  registries: Registries,
  onResult: () => void = () => undefined,
): Promise<readonly PinResult[]> {
  const failures = await unreachable(
    pins.filter(({ image }) => isComparable(image)),
    registries,
  );
  const askOnce = <T>(
    ask: (image: string, pin: Pin) => Promise<T>,
    subjectOf: (image: string) => string,
  ) => {
    const answers = new Map<string, Promise<T>>();
    return async (image: string, pin: Pin): Promise<T> => {
      const failure = failures.get(registryOf(image));
      if (failure !== undefined) throw new Error(`${registryOf(image)}: ${failure}`);
      const key = JSON.stringify([subjectOf(image), pin.pullSecret]);
      const answer = answers.get(key) ?? ask(image, pin);
      answers.set(key, answer);
      return answer.catch((error: unknown) => {
        throw new Error(`${repositoryOf(image)}: ${reasonOf(error)}`, { cause: error });
      });
    };
  };
  const tagsOf = askOnce(async (...args) => new Set(await registries.tags(...args)), repositoryOf);
  const buildOf = askOnce((...args) => registries.build(...args), String);
  const resultOf = async (pin: Pin): Promise<PinResult> => {
    const { app, container, path, image } = pin;
    const written = (tag: string): string =>
      path.endsWith(".version") ? imageVersion(`${repositoryOf(image)}:${tag}`) : tag;
    const version = tagOf(image) === "" ? imageVersion(image) : written(tagOf(image));
    const known = { app, ...(container !== undefined && { container }), path, image, version };
    const tags = async () => {
      const [own = [], ...others] = await Promise.all(
        imagesOf(pin).map((pinned) => tagsOf(pinned, pin)),
      );
      return {
        own: [...own],
        common: [...own].filter((tag) => others.every((tagSet) => tagSet.has(tag))),
      };
    };
    try {
      const choice = await choose(pin, { tags, build: (pinned) => buildOf(pinned, pin) });
      const { newer, majors } = choice;
      return {
        ...known,
        ...choice,
        ...(newer !== undefined && { newer: written(newer) }),
        ...(majors && { majors: majors.map(written) }),
      };
    } catch (error) {
      return { ...known, state: "unknown", reason: messageOf(error) };
    }
  };
  return inParallel(pins, parallelPins, async (pin) => {
    const result = await resultOf(pin);
    onResult();
    return result;
  });
}
