import { readyMadeEntries } from "../../catalog/apps/entries";
import type { AppFacts, ReadyMadeApp } from "../../catalog/apps/entry";
import { registry } from "../../catalog/registry";

/* The first four ready-made applications, for programs that import them. `apps/entries.ts` has all. */

export type { AppFacts, ReadyMadeApp };

type FirstName = "website" | "registry" | "gitea" | "jellyfin";

/** All settings of a ready-made application in a cluster without features. */
export function readyMadeApp(use: FirstName, facts: AppFacts): ReadyMadeApp {
  const settings = readyMadeEntries[use].settings({
    name: use,
    own: {},
    variables: [],
    database: false,
    login: false,
    smtp: false,
    sharedStorage: false,
    inferenceHostname: undefined,
    hasModelKeys: false,
    homeNetwork: undefined,
    siblings: [],
    ...facts,
  });
  return { env: {}, ...settings } as unknown as ReadyMadeApp;
}

type Constant = Required<Omit<ReadyMadeApp, "setupScript">>;
type WithVariables<Name extends string> = Constant & { readonly env: Record<Name, string> };
type WithVolumes<Path extends string> = Constant & { readonly volumes: Record<Path, number> };

/** With its own configuration file, an application gets no derived settings. */
const constant = (use: FirstName): Constant =>
  readyMadeApp(use, {
    hostname: undefined,
    files: ["/app.ini", "/network.xml"],
    gatewayNetworks: [],
  }) as Required<ReadyMadeApp>;

/** The constant settings, by the name that `use` accepts. */
export const readyMadeApps = {
  website: constant("website") as WithVariables<`SERVER_${"ROOT" | "PORT" | "HEALTH"}`>,
  registry,
  gitea: constant("gitea") as WithVolumes<"/var/lib/gitea" | "/etc/gitea">,
  jellyfin: constant("jellyfin") as WithVolumes<"/config" | "/cache">,
};
