import { realpathSync } from "node:fs";
import path from "node:path";
import { cleanArguments } from "../../../config/sections/values/cleanForm";
import { dnsName } from "../../../config/sections/values/formats";
import { ConnectionError } from "../../../base/http/client";
import { messageOf } from "../../../base/messageOf";
import { formatValue } from "../../../config/problems/problem";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { printableLines } from "../../base/terminal/printable";
import type { Invocation } from "../../stack/command";
import { type ComposeFile, fileOf, readComposeFile } from "./composeFile";
import { writtenImage } from "./container";
import { printed } from "./print";
import { type ImageFacts, inspectImage } from "./registry";
import { isCache, isPostgres, omissionOf } from "./roles";
import { byProfile } from "./selection";
import { envFilesOf, grantsOf, type Service, serviceOf, textIn } from "./service";
import { isFile, shown, Sources } from "./sources";
import { translate } from "./translate";
import { unsetIn } from "./variables";

interface Options {
  readonly domain: string | undefined;
  readonly site: string | undefined;
  readonly envFile: string | undefined;
  readonly profile: readonly string[];
  readonly keepPostgres: boolean;
  readonly offline: boolean;
  readonly write: boolean;
  readonly yes: boolean;
  readonly stack: string | undefined;
}

type Import = Invocation<Options>;

function domainOf(written: string): string {
  const { data } = dnsName.safeParse(cleanArguments(dnsName, written));
  if (data !== undefined) return data;
  throw new UsageError(
    `--domain: expected a DNS name, got ${formatValue(written)}`,
    "write it as example.org",
  );
}

async function inspect(
  services: readonly Service[],
  { interruption, terminal }: Import,
): Promise<{ readonly images: Map<string, ImageFacts>; readonly failures: readonly string[] }> {
  const needed = services.filter(
    (service) =>
      service.image !== "" &&
      omissionOf(service) === undefined &&
      !isPostgres(service) &&
      !isCache(service),
  );
  const names = [...new Set(needed.map(({ image }) => image))];
  if (names.length > 0) terminal.note("Asking the registries about the images …");
  const images = new Map<string, ImageFacts>();
  const failures = await Promise.all(
    names.map(async (image) => {
      try {
        images.set(image, await inspectImage(writtenImage(image), interruption));
        return [];
      } catch (error) {
        const isUnreachable =
          error instanceof ConnectionError || (error as Error).name === "TimeoutError";
        const reason = isUnreachable ? "it is unreachable" : messageOf(error);
        return `${image}: the registry gave no user, ports or volumes, because ${reason.slice(0, 100)}`;
      }
    }),
  );
  interruption.throwIfAborted();
  return { images, failures: failures.flat() };
}

/** A compose file can name any file of the machine. A script that only prints is not asked. @throws UsageError */
async function allow(
  { options, terminal }: Import,
  sources: Sources,
  files: readonly string[],
): Promise<void> {
  const outside = new Set(
    files
      .filter((file) => isFile(file) && sources.isOutside(file))
      .map((file) => realpathSync(file)),
  );
  const asks = options.write || (terminal.isInteractive && terminal.streams.stdout.isTTY === true);
  if (outside.size === 0 || options.yes || !asks) return;
  const names = printableLines([...outside].join(", "));
  if (await terminal.confirm(`Read ${names}, outside the folder of the compose file?`)) return;
  throw new UsageError(
    `${names}: was not read, and nothing was written`,
    "answer yes, add --yes, or remove it from the compose file",
  );
}

/** The contents of the file's `secrets` that the services use, as far as they are texts. */
async function secretFilesOf(
  invocation: Import,
  compose: ComposeFile,
  services: readonly Service[],
) {
  const { sources, content, variables } = compose;
  const names = services
    .filter((service) => !isPostgres(service))
    .flatMap((service) => grantsOf(service, "secrets"))
    .map(({ source }) => source);
  const field = (name: string, key: string): string => textIn(content, "secrets", name, key);
  const pathOf = (name: string): string => sources.pathOf(field(name, "file"));
  await allow(invocation, sources, names.map(pathOf));
  return new Map(
    names.flatMap((name) => {
      const text = isFile(pathOf(name)) ? sources.plainText(pathOf(name)) : undefined;
      const value = text ?? variables.get(field(name, "environment")) ?? "";
      return value.trim() === "" || unsetIn(value).length > 0 ? [] : [[name, value] as const];
    }),
  );
}

const overridesOf = ({ file }: ComposeFile): readonly string[] =>
  ["yaml", "yml"]
    .map((extension) => file.replace(/(?<=compose)\.ya?ml$/, `.override.${extension}`))
    .filter((overrideFile) => overrideFile !== file && isFile(overrideFile))
    .map(
      (overrideFile) =>
        `${path.basename(overrideFile)}: it is not read. Import the output of 'docker compose config'`,
    );

export async function run(invocation: Import): Promise<number> {
  const { options, terminal } = invocation;
  const [target = ""] = invocation.args;
  const domain = options.domain === undefined ? undefined : domainOf(options.domain);
  const stack = options.write
    ? new (await import("./write")).TargetStack(invocation, options.stack)
    : undefined;
  const file = fileOf(target);
  const sources = new Sources(path.dirname(file));
  const beside = [sources.pathOf(".env")].filter(
    (envFile) => options.envFile === undefined && isFile(envFile),
  );
  await allow(invocation, sources, beside);
  const compose = readComposeFile(file, sources, options.envFile ?? beside[0]);
  const { started, optional } = byProfile(compose, options.profile);
  const envFiles = started
    .flatMap(([, written]) => envFilesOf(compose, written))
    .map(({ absolute }) => absolute)
    .filter((absolutePath) => !sources.read.includes(absolutePath));
  await allow(invocation, sources, envFiles);
  const services = started.map(([name, written]) => ({
    ...serviceOf(compose, name, written),
    keepsPostgres: options.keepPostgres,
  }));
  const secretFiles = stack
    ? await secretFilesOf(invocation, compose, services)
    : new Map<string, string>();
  terminal.note(`Read ${sources.read.map(shown).join(", ")}.`);

  const { images, failures } = await inspect(options.offline ? [] : services, invocation);
  const translateWith = (takenKeys: readonly string[]) =>
    translate(compose, services, {
      domain,
      images,
      optional,
      secretFiles,
      site: options.site ?? stack?.site ?? "home",
      keepsValues: stack !== undefined,
      takenKeys,
    });
  const importedNames = () => translateWith([]).apps.map(({ pod }) => pod.name);
  const translated = translateWith(stack?.takenKeys(importedNames) ?? []);
  const translation = {
    ...translated,
    notes: [...overridesOf(compose), ...translated.notes, ...failures],
  };
  const hasEntries = translation.apps.length > 0;
  if (stack && hasEntries) terminal.print((await stack.add(translation)).join("\n"));
  // The values of the entries keep all their characters.
  else terminal.streams.stdout.write(`${printed(translation)}\n`);
  return hasEntries ? exitCodes.success : exitCodes.failure;
}
