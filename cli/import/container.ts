import { isPostgres } from "../../config/planning/knownImages";
import { isRecord, textOrEmpty, valueAt } from "../../config/values";
import type { Entries } from "./composeFile";
import type { Draft } from "./draft";
import { argumentsOf, environmentOf } from "./environment";
import { imageNameOf } from "./registry";
import { asList, isTrue, type Service } from "./service";
import { unsetIn, withoutUnset } from "./variables";

/* The keys that the main container and the other containers of an application have in common. */

/** Docker reads `g` and `gb` as binary units. */
export function mebibytes(value: unknown): number | undefined {
  const [, number, unit = ""] = /^([\d.]+)\s?([kmg]?)i?b?$/i.exec(textOrEmpty(value)) ?? [];
  const bytes = Number(number) * 1_024 ** ["", "k", "m", "g"].indexOf(unit.toLowerCase());
  return bytes > 0 ? Math.max(8, Math.ceil(bytes / 1_048_576)) : undefined;
}

/** `1m30s` as 90. */
export function seconds(value: unknown): number {
  const sizes: Readonly<Record<string, number>> = { h: 3_600, m: 60, s: 1 };
  return [...textOrEmpty(value).matchAll(/([\d.]+)([a-z]+)/g)].reduce(
    (sum, [, number, unit = ""]) => sum + Math.ceil(Number(number) * (sizes[unit] ?? 0)),
    0,
  );
}

/** A tag that is an unset variable counts as none. */
export const writtenImage = (image: string): string => withoutUnset(image).replace(/:$/, "");

function imageOf(draft: Draft, service: Service): string {
  const image = writtenImage(service.image);
  for (const name of unsetIn(service.image)) {
    draft.note(service, "image", `${name} has no value. Set it in .env`);
  }
  if (imageNameOf(image).version !== "latest") return image;
  const name = image.replace(/:latest$/, "");
  const digest = draft.images.get(service.image)?.digest;
  if (digest !== undefined) return `${name}:latest@${digest}`;
  draft.note(service, "image", "'latest' changes without a deployment. Write a version as the tag");
  return `${name}:latest`;
}

/** Without the facts of its image, it is root, with which most images start. */
export function userOf(draft: Draft, service: Service): number {
  const written = withoutUnset(textOrEmpty(service.written["user"])).replace(/^:$/, "");
  const [user = "", group = user] = (
    written ||
    (draft.images.get(service.image)?.user ?? "")
  ).split(":");
  const known: Readonly<Record<string, number>> = { "": 0, root: 0, node: 1_000, nobody: 65_534 };
  const id = /^\d+$/.test(user)
    ? Number(user)
    : Object.entries(known).find(([name]) => name === user)?.[1];
  if (id === undefined) {
    draft.note(service, "user", `${user} is a name. Replace 1000 by its number in the image`);
  } else if (written !== "" && group !== user) {
    draft.note(service, "user", `the group has the number of the user, not ${group}`);
  }
  return id ?? 1_000;
}

export const capabilitiesOf = ({ written }: Service): readonly string[] =>
  asList(written["cap_add"]).map((name) => textOrEmpty(name).toUpperCase().replace(/^CAP_/, ""));

export function memoryOf({ written }: Service): Entries {
  const resources = valueAt(written, "deploy", "resources");
  const limit = mebibytes(written["mem_limit"] ?? valueAt(resources, "limits", "memory"));
  const request = written["mem_reservation"] ?? valueAt(resources, "reservations", "memory");
  return {
    memoryMiB: mebibytes(request) ?? (limit && Math.max(8, Math.min(256, Math.ceil(limit / 2)))),
    memoryLimitMiB: limit,
  };
}

/** @param port the port that `health` would probe */
export function probeOf(draft: Draft, service: Service, port: number | undefined): Entries {
  const check = service.written["healthcheck"];
  if (!isRecord(check) || isTrue(check["disable"])) return {};
  const { test } = check;
  const [kind, ...words] =
    typeof test === "string" ? ["CMD-SHELL", test] : asList(test).map(textOrEmpty);
  if (words.length === 0) return {};
  const [, number = "80", health = "/"] =
    /\b(?:curl|wget)\b.*\b(?:localhost|127\.0\.0\.1)(?::(\d+))?(\/[\w./?=-]*)?/.exec(
      words.join(" "),
    ) ?? ["", ""];
  if (Number(number) === port && !words.join(" ").includes("https:")) {
    // Some programs reject the address of the pod as the host.
    return { health, ...(service === draft.pod.main && { healthHost: "localhost" }) };
  }
  const command = argumentsOf(draft, service, words);
  // Kubernetes replaces no reference to a secret in a probe.
  const usable = command.map((word) => word.replaceAll(/\$\(([A-Z_][A-Z0-9_]*)\)/g, "$${$1}"));
  if (kind === "CMD-SHELL") return { healthCommand: ["/bin/sh", "-c", usable.join(" ")] };
  if (usable.every((word, index) => word === command[index])) return { healthCommand: command };
  draft.note(service, "healthcheck", "its arguments need a secret, so the port is probed");
  return {};
}

/** PostgreSQL refuses the root of a volume, which contains `lost+found`. */
function withDataDirectory({ image, mounts }: Service, env: Record<string, string>): Entries {
  const directory = env["PGDATA"] ?? "/var/lib/postgresql/data";
  const isRoot = isPostgres({ image }) && mounts.some(({ target }) => target === directory);
  return isRoot ? { ...env, PGDATA: `${directory}/pgdata` } : env;
}

export const programOf = (draft: Draft, service: Service): Entries => ({
  image: imageOf(draft, service),
  command: argumentsOf(draft, service, service.entrypoint),
  args: argumentsOf(draft, service, service.command),
  env: withDataDirectory(service, environmentOf(draft, service)),
});
