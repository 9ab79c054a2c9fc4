import path from "node:path";
import { readyMadeEntries } from "../../catalog/apps/entries";
import type { ReadyMade } from "../../catalog/apps/entry";
import { textOrEmpty } from "../../config/values";
import type { ComposeFile, Entries } from "./composeFile";
import type { Draft } from "./draft";
import { entryOf } from "./entry";
import { leftOverOfFile, noteLeftOver } from "./leftOver";
import { labelOf, membersOf, type Pod, type PodOptions, podsOf, programsOf } from "./pods";
import { omissionOf, repositoryOf } from "./roles";
import { Secrets } from "./secrets";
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
}

export interface Translation {
  readonly apps: readonly ImportedApp[];
  /** What no entry has. */
  readonly notes: readonly string[];
  /** Keys of services that the cluster makes unnecessary. */
  readonly managedKeys: readonly string[];
}

const readyMadeOf = (pod: Pod): string | undefined =>
  Object.entries<ReadyMade>(readyMadeEntries).find(([, { repositories }]) =>
    programsOf(pod).some((service) => repositories.includes(repositoryOf(service))),
  )?.[0];

export function translate(
  compose: ComposeFile,
  services: readonly Service[],
  { site, ...options }: Omit<PodOptions, "project"> & { readonly site: string },
): Translation {
  const directory = path.basename(path.dirname(path.resolve(compose.file)));
  const project = labelOf(textOrEmpty(compose.content["name"]) || directory);
  const kept = services.filter((service) => omissionOf(service) === undefined);
  const pods = podsOf(kept, { ...options, project });
  const secrets = new Secrets(pods, compose.variables);
  const managedKeys = new Set<string>();

  const appOf = (pod: Pod): ImportedApp => {
    const notes = new Set<string>();
    const draft: Draft = {
      compose,
      pod,
      pods,
      secrets,
      images: options.images,
      note: ({ name }, key, reason) => notes.add(`${name}${key && `.${key}`}: ${reason}`),
    };
    const entry = entryOf(draft, site);
    for (const service of programsOf(pod)) {
      for (const key of noteLeftOver(draft, service)) managedKeys.add(key);
    }
    const givenSecrets = [...secrets.of(pod)].flatMap(([variable, secret]) =>
      "config" in secret ? [[secret.config, variable] as const] : [],
    );
    return { pod, entry, readyMade: readyMadeOf(pod), notes: [...notes], givenSecrets };
  };
  // A shared password belongs to the first application that has it, which should be the server.
  const isCalled = (pod: Pod): number =>
    Number(pods.some(({ callees }) => membersOf(pod).some((one) => callees.includes(one))));
  const apps = pods.toSorted((one, other) => isCalled(other) - isCalled(one)).map(appOf);
  const omitted = services.flatMap((service) => {
    const reason = omissionOf(service);
    return reason === undefined ? [] : `${service.name}: ${reason}`;
  });
  return {
    apps: apps.toSorted((one, other) => pods.indexOf(one.pod) - pods.indexOf(other.pod)),
    notes: [...leftOverOfFile(compose), ...omitted],
    managedKeys: [...managedKeys].toSorted(),
  };
}
