import path from "node:path";
import { cleanArguments } from "../../config/cleanForm";
import { dnsName } from "../../config/formats";
import { messageOf } from "../../config/messageOf";
import { formatValue } from "../../config/problem";
import type { Invocation } from "../commandLine/definition";
import { exitCodes, UsageError } from "../commandLine/exitCodes";
import { isFile, readComposeFile } from "./composeFile";
import { writtenImage } from "./container";
import { printed } from "./print";
import { type ImageFacts, inspectImage } from "./registry";
import { isCache, isPostgres, omissionOf } from "./roles";
import { type Service, serviceOf } from "./service";
import { translate } from "./translate";

interface Options {
  readonly domain: string | undefined;
  readonly site: string | undefined;
  readonly envFile: string | undefined;
  readonly offline: boolean;
}

function domainOf(written: string): string {
  const { data } = dnsName.safeParse(cleanArguments(dnsName, written));
  if (data !== undefined) return data;
  throw new UsageError(
    `--domain: expected a DNS name, got ${formatValue(written)}. Fix: write it as example.org`,
  );
}

async function inspect(
  services: readonly Service[],
): Promise<{ readonly images: Map<string, ImageFacts>; readonly failures: readonly string[] }> {
  const needed = services.filter(
    (service) => omissionOf(service) === undefined && !isPostgres(service) && !isCache(service),
  );
  const names = [...new Set(needed.map(({ image }) => image))];
  if (names.length > 0) console.error("Asking the registries about the images …");
  const images = new Map<string, ImageFacts>();
  const failures = await Promise.all(
    names.map(async (image) => {
      try {
        images.set(image, await inspectImage(writtenImage(image)));
        return [];
      } catch (error) {
        const reason = messageOf(error).replace(/.*(fetch failed|timeout).*/, "it is unreachable");
        return `${image}: the registry gave no user, ports or volumes, because ${reason.slice(0, 100)}`;
      }
    }),
  );
  return { images, failures: failures.flat() };
}

export async function run({
  args: [target = ""],
  options,
}: Pick<Invocation<Options>, "args" | "options">): Promise<number> {
  const domain = options.domain === undefined ? undefined : domainOf(options.domain);
  const compose = readComposeFile(target, options.envFile);
  const services = Object.entries(compose.services).map(([name, written]) =>
    serviceOf(compose, name, written),
  );
  const { images, failures } = await inspect(options.offline ? [] : services);
  const translation = translate(compose, services, {
    domain,
    images,
    site: options.site ?? "home",
  });
  const overrides = ["yaml", "yml"]
    .map((extension) => compose.file.replace(/(?<=compose)\.ya?ml$/, `.override.${extension}`))
    .filter((file) => file !== compose.file && isFile(file))
    .map(
      (file) =>
        `${path.basename(file)}: it is not read. Import the output of 'docker compose config'`,
    );
  console.log(
    printed({ ...translation, notes: [...overrides, ...translation.notes, ...failures] }),
  );
  return translation.apps.length > 0 ? exitCodes.success : exitCodes.failure;
}
