import { z } from "zod";
import type { ImageName } from "../../../platform/apps/images/imageName";
import { objectAt, textAt } from "../../../base/json";
import {
  type RegistryAnswer,
  RegistryClient,
  type RegistryLogin,
  registryRequest,
  registryUrl,
} from "../../base/http/registryClient";
import { readImage } from "../../base/http/registryImage";

const pageSchema = z.object({ tags: z.array(z.string()).nullable() });
const validTag = /^\w[\w.-]{0,127}$/;

/** The largest page that all registries accept. Some return smaller ones. */
const pageSize = 1_000;
const maximumPages = 500;
const pageSeconds = 30;

const within = (seconds: number, interruption: AbortSignal): AbortSignal =>
  AbortSignal.any([interruption, AbortSignal.timeout(seconds * 1_000)]);

/** Resolves if a registry answers at all, with any status. */
export async function contact(
  registry: string,
  seconds: number,
  interruption: AbortSignal,
): Promise<void> {
  const signal = within(seconds, interruption);
  const response = await registryRequest(registryUrl(registry), signal);
  response.cancel();
}

function tagsIn(page: string): string[] {
  try {
    return pageSchema.parse(JSON.parse(page)).tags ?? [];
  } catch {
    throw new Error("its answer is no list of tags");
  }
}

function nextPage({ headers, url }: RegistryAnswer): URL | undefined {
  const [, link] = /<([^>]*)>[^,]*;\s*rel="?next\b/.exec(headers.get("link") ?? "") ?? [];
  return link === undefined ? undefined : new URL(link, url);
}

/** All tags of a repository. @throws Error unless the list is complete */
export async function listTags(
  { registry, repository }: { readonly registry: string; readonly repository: string },
  login: RegistryLogin | undefined,
  interruption: AbortSignal,
): Promise<readonly string[]> {
  const client = new RegistryClient({ registry, repository }, { login });
  const pages: string[][] = [];
  let next: string | URL | undefined = `tags/list?n=${pageSize}`;
  while (next !== undefined) {
    if (pages.length === maximumPages) throw new Error(`it has over ${maximumPages} pages of tags`);
    const response = await client.get(next, within(pageSeconds, interruption));
    pages.push(tagsIn(response.text));
    next = nextPage(response);
  }
  return pages.flat().filter((tag) => validTag.test(tag));
}

export interface Build {
  readonly digest: string;
  /** In milliseconds. NaN if the image does not state it. */
  readonly time: number;
  /** Its label, or empty. */
  readonly version: string;
  /** By its ports and variables, so also under an unknown name. */
  readonly isDatabase?: boolean;
}

const databaseMarks =
  /"((5432|3306|27017|6379|1433|1521|11210)\/tcp"|(PG_MAJOR|PGDATA|(MYSQL|MARIADB|MONGO)_(MAJOR|VERSION))=)/;

/** The digest of an image, and the build of its image for amd64, or else of its first one. */
export async function readBuild(
  image: ImageName,
  login: RegistryLogin | undefined,
  interruption: AbortSignal,
): Promise<Build> {
  const signalOf = (): AbortSignal => within(pageSeconds, interruption);
  const { digest, configuration: json } = await readImage(image, signalOf, {
    login,
    orFirst: true,
  });
  return {
    digest,
    time: Date.parse(textAt(json, "created")),
    version: textAt(json, "config", "Labels", "org.opencontainers.image.version"),
    isDatabase: databaseMarks.test(JSON.stringify(objectAt(json, "config"))),
  };
}
