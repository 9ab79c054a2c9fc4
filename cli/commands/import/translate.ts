import path from "node:path";
import { textOrEmpty } from "../../../base/values";
import type { ComposeFile, Entries } from "./composeFile";
import type { AppDraft } from "./draft";
import { entryOf } from "./entry";
import { leftOverOfFile, noteLeftOver } from "./leftOver";
import {
  toDnsLabel,
  membersOf,
  type Pod,
  type PodOptions,
  groupIntoPods,
  hasCaller,
  servicesOfPod,
} from "./pods";
import { readyMadeOf } from "./roles";
import { type SecretOptions, Secrets } from "./secrets";
import { selectServices } from "./selection";
import type { Service } from "./service";

export interface ImportedApp {
  readonly pod: Pod;
  readonly entry: Entries;
  /** The value of `use` that can replace the entry. */
  readonly readyMade: string | undefined;
  /** What the entry lacks, as `<service>.<key>: <reason>`. */
  readonly notes: readonly string[];
  /** The keys of the stack file's secrets that the owner must set, with their variables. */
  readonly givenSecrets: readonly (readonly [key: string, variable: string])[];
  /** The variables of its generated passwords, which a person may have to type. */
  readonly passwords: readonly string[];
}

export interface Translation {
  readonly apps: readonly ImportedApp[];
  /** What no entry has. */
  readonly notes: readonly string[];
  /** Keys of services that the cluster makes unnecessary. */
  readonly managedKeys: readonly string[];
  /** The old secrets to store, by their key below `apps:`. */
  readonly secrets: ReadonlyMap<string, string>;
}

export interface TranslationOptions
  extends
    Pick<PodOptions, "domain" | "images">,
    Omit<SecretOptions, "variables">,
    Pick<AppDraft, "site" | "secretFiles"> {
  /** The reason for each service that Compose does not start, by its name. */
  readonly optional: ReadonlyMap<string, string>;
}

export function translate(
  compose: ComposeFile,
  services: readonly Service[],
  options: TranslationOptions,
): Translation {
  const { site, images, secretFiles } = options;
  const directory = path.basename(path.dirname(path.resolve(compose.file)));
  const project = toDnsLabel(textOrEmpty(compose.content["name"]) || directory);
  const { kept, proxies, omitted: replaced } = selectServices(services);
  const omitted = new Map([...replaced, ...options.optional]);
  const pods = groupIntoPods(kept, { ...options, project, proxies });
  const secrets = new Secrets(pods, { ...options, variables: compose.variables });
  const [managedKeys, lostKeys] = [new Set<string>(), new Set<string>()];

  const appOf = (pod: Pod): ImportedApp => {
    const notes = new Set<string>();
    const draft: AppDraft = {
      compose,
      pod,
      pods,
      secrets,
      secretFiles,
      omitted,
      site,
      images,
      note: ({ name }, key, reason) => notes.add(`${name}${key && `.${key}`}: ${reason}`),
    };
    const entry = entryOf(draft);
    for (const service of membersOf(pod)) {
      for (const [key, isManaged] of noteLeftOver(draft, service, entry))
        (isManaged ? managedKeys : lostKeys).add(key);
    }
    const own = [...secrets.of(pod)];
    return {
      pod,
      entry,
      readyMade: servicesOfPod(pod).map(readyMadeOf).find(Boolean),
      notes: [...notes],
      givenSecrets: own.flatMap(([variable, secret]) =>
        "config" in secret && !secrets.values.has(secret.config)
          ? [[secret.config, variable] as const]
          : [],
      ),
      passwords: own.flatMap(([variable, secret]) =>
        "generate" in secret && /PASS/i.test(variable) ? variable : [],
      ),
    };
  };
  // A shared password belongs to the first application that has it, which should be the server.
  const isCalled = (pod: Pod): number =>
    Number(membersOf(pod).some((member) => hasCaller(pods, member)));
  const apps = pods.toSorted((first, second) => isCalled(second) - isCalled(first)).map(appOf);
  return {
    apps: apps.toSorted((first, second) => pods.indexOf(first.pod) - pods.indexOf(second.pod)),
    notes: [
      ...leftOverOfFile(compose),
      ...[...omitted].map(([name, reason]) => `${name}: ${reason}`),
    ],
    secrets: secrets.values,
    managedKeys: [...managedKeys].filter((key) => !lostKeys.has(key)).toSorted(),
  };
}
