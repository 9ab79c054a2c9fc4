import { readyMadeEntries } from "../../platform/readyMade/entries";
import type { EntrySettings, ReadyMade } from "../../platform/readyMade/entry";
import { factsOf, loginModeOf } from "../../platform/apps/model/readyMadeSettings";
import { homeNode, prodNodes } from "./settings";

export const entries = Object.entries<ReadyMade>(readyMadeEntries);
const restrictedClients = entries.map(([use]) => `app-${use}`);
export const login = {
  provider: { issuer: "https://sso.example.net/realms/main", restrictedClients },
};
export const smtp = { host: "smtp.example.net", username: "cluster", from: "cluster@example.org" };
export const sharedStorage = { server: "10.2.0.2", path: "/tank/shared" };

/** All applications together exceed the default budget of volumes. */
export const policy = {
  rules: { "claims-per-site-are-bounded": { homeVolumes: 80, homeGib: 4_000 } },
};

const workers = [1, 3, 4, 5].map((number) =>
  homeNode({
    name: `worker-${number}`,
    address: `10.2.2.${number}`,
    vmId: 2_200 + number,
    memoryMiB: 65_536,
    localPathGiB: number === 1 ? 40 : 0,
  }),
);
export const nodes = [
  prodNodes.vpsCp0,
  prodNodes.vpsCp1,
  prodNodes.homeCp0,
  prodNodes.homeGpu0,
  ...workers,
];

/** `use`, a host name, and the values that only the owner knows. */
export const smallest = (use: string, { example }: ReadyMade) => ({
  use,
  hostname: `${use}.example.org`,
  ...example,
});

/** The same, and closed to strangers. */
export function safe(use: string, entry: ReadyMade, hasLogin: boolean) {
  const isOpen =
    entry.openToStrangers !== undefined && !(hasLogin && loginModeOf(entry.login) === "proxy");
  return { ...smallest(use, entry), ...(isOpen && { access: "home" }) };
}

/** The settings of each ready-made application: alone, and beside all others in a cluster that has everything. */
export function everyEntrySettings(): readonly EntrySettings[] {
  const apps = Object.keys(readyMadeEntries).map((use) => ({
    use,
    hostname: `${use}.example.org`,
  }));
  const cluster = {
    apps,
    smtp: { host: "smtp.example.net", from: "cluster@example.org" },
    sharedStorage: {},
    inference: { hostname: "llm.example.org" },
  };
  return Object.entries(readyMadeEntries).flatMap(([use, entry], index) => [
    entry.settings(factsOf({ use }, {})),
    entry.settings(
      factsOf({ ...apps[index], database: entry.database, login: entry.login }, cluster),
    ),
  ]);
}
