import { imageNameOf } from "../../../platform/apps/images/imageName";
import { releaseOf } from "../../../platform/apps/images/tags";
import { marked } from "../../../platform/apps/checks/markedValues";
import { type LostPlace, lostPlaceIn } from "../../../platform/backups/model/dataPlace";
import { postgresRootOf } from "../../../platform/apps/images/databaseImages";
import { isRecord, ownValue, textOrEmpty, valueAt } from "../../../base/values";
import type { Entries } from "./composeFile";
import type { AppDraft } from "./draft";
import { argumentsOf, environmentOf } from "./environment";
import { hiddenAddressesOf } from "./hiddenAddresses";
import { refusesRoot } from "./roles";
import { asList, isTrue, type Mount, type Service } from "./service";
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

export function entryImage(draft: AppDraft, service: Service): string {
  const image = writtenImage(service.image);
  if (image === "")
    return marked(
      "Compose builds it. Push the image to a registry, and write its name with its tag",
    );
  for (const name of unsetIn(service.image)) {
    draft.note(service, "image", `${name} has no value. Set it in .env`);
  }
  const { version } = imageNameOf(image);
  if (image.includes("@") || releaseOf(version) !== undefined) return image;
  const tagged = image.endsWith(`:${version}`) ? image : `${image}:${version}`;
  const digest = draft.images.get(service.image)?.digest;
  if (digest !== undefined) return `${tagged}@${digest}`;
  if (version === "latest") {
    draft.note(
      service,
      "image",
      "'latest' changes without a deployment. Write a version as the tag",
    );
  }
  return tagged;
}

/**
 * The number of the user, or a marked value. Without the facts of its image, it is root, with which most images start.
 *
 * @param isNeeded false if the entry can leave the user to the image
 */
export function userOf(
  draft: AppDraft,
  service: Service,
  isNeeded: boolean,
): number | string | undefined {
  const written = withoutUnset(textOrEmpty(service.written["user"])).replace(/^:$/, "");
  const facts = draft.images.get(service.image);
  const [user = "", group = user] = (written || (facts?.user ?? "")).split(":");
  const known: Readonly<Record<string, number>> = { "": 0, root: 0, node: 1_000, nobody: 65_534 };
  const id = /^\d+$/.test(user) ? Number(user) : ownValue(known, user);
  const ask = (reason: string): string =>
    marked(
      `${reason}. Write the number that this prints: docker run --rm --entrypoint id ${writtenImage(service.image) || "<image>"} -u${user && ` ${user}`}`,
    );
  if (written === "" && !isNeeded && (facts === undefined || id === undefined)) return undefined;
  if (written !== "" && group !== user) {
    draft.note(service, "user", `the group has the number of the user, not ${group}`);
  }
  if (id === undefined) return ask(`the user ${user} is a name`);
  if (written === "" && facts === undefined) {
    const home = service.mounts.find(({ target }) => target.startsWith("/home/"));
    if (home !== undefined)
      return ask(`root would keep its data in /root, and not in ${home.target}`);
    if (refusesRoot(service)) return ask("the program refuses root");
    if (service === draft.pod.main) {
      draft.note(
        service,
        "user",
        "root is a guess. If the image has another user, write its number",
      );
    }
  }
  return id;
}

export const capabilitiesOf = ({ written }: Service): readonly string[] =>
  asList(written["cap_add"]).map((name) => textOrEmpty(name).toUpperCase().replace(/^CAP_/, ""));

/** Compose sets no limit, and a pod needs one. The limits on a VPS count against its memory. */
export const defaultLimitMiB = (site: string): number => (site === "home" ? 2_048 : 1_024);

export const writtenLimitOf = ({ written }: Pick<Service, "written">): number | undefined =>
  mebibytes(written["mem_limit"] ?? valueAt(written, "deploy", "resources", "limits", "memory"));

export function memoryOf({ site }: AppDraft, { written }: Service): Entries {
  const resources = valueAt(written, "deploy", "resources");
  const request = mebibytes(
    written["mem_reservation"] ?? valueAt(resources, "reservations", "memory"),
  );
  const limit = writtenLimitOf({ written }) ?? Math.max(defaultLimitMiB(site), 2 * (request ?? 0));
  return {
    memoryMiB: request ?? Math.max(8, Math.min(256, Math.ceil(limit / 2))),
    memoryLimitMiB: limit,
  };
}

/** Whether a probe can send the same request, and accepts the same answers. Without --fail, curl accepts an error. */
const isPlainRequest = (check: string): boolean =>
  !/https:|@|\s(-[HuXd]|--(header|user|password|request|data|post))/.test(check) &&
  /\bwget\b|\s(-[a-zA-Z]*f|--fail)|\| *grep/.test(check);

/** @param port the port that `health` would probe */
export function probeOf(draft: AppDraft, service: Service, port: number | undefined): Entries {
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
  if (Number(number) === port && isPlainRequest(words.join(" "))) {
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

/** Where a database would lose its data with these mounts. */
export function lostPlaceWith(service: Service, mounts: readonly Mount[]): LostPlace | undefined {
  const program = {
    image: writtenImage(service.image),
    command: [...service.entrypoint],
    args: [...service.command],
    env: Object.fromEntries(service.env),
  };
  return lostPlaceIn({ ...program, settings: [program, service.configurations], mounts });
}

const anonymous = (target: string): Mount => ({
  type: "volume",
  source: "",
  target,
  isReadOnly: false,
});

/** The mounts of a service, and the anonymous volumes that Docker creates for its image. */
export function mountsInDocker(draft: AppDraft, service: Service): readonly Mount[] {
  const declared = (draft.images.get(service.image)?.volumes ?? [])
    .filter((target) => !service.mounts.some((own) => `${target}/`.startsWith(`${own.target}/`)))
    .filter((target) => !/^\/(tmp|run|var\/(run|log|cache|tmp))(\/|$)/.test(target));
  const mounts = [...service.mounts, ...declared.map(anonymous)];
  // A database needs its volume also without the facts of its image, and below another volume.
  const root = lostPlaceWith(service, mounts)?.root;
  return root === undefined ? mounts : [...mounts, anonymous(root)];
}

/** The data directory of PostgreSQL, if it is the root of a volume. It refuses one that contains `lost+found`. */
export function dataDirectoryOf(draft: AppDraft, service: Service): string | undefined {
  const roots = mountsInDocker(draft, service).map(({ target }) => target);
  return postgresRootOf(service.image, service.env.get("PGDATA"), roots);
}

export function programOf(draft: AppDraft, service: Service): Entries {
  const directory = dataDirectoryOf(draft, service);
  return {
    image: entryImage(draft, service),
    command: argumentsOf(draft, service, service.entrypoint),
    args: argumentsOf(draft, service, service.command),
    env: {
      ...hiddenAddressesOf(draft, service),
      ...environmentOf(draft, service),
      ...(directory !== undefined && { PGDATA: `${directory}/pgdata` }),
    },
  };
}
