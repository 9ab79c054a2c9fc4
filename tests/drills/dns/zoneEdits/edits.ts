import { parseDocument } from "yaml";

/** What a name can be: its record sets, and whether an application has it. `TXT` has the characters that a pod expands. */
const uses = {
  none: {},
  address: { A: ["192.0.2.10"] },
  addresses: { A: ["192.0.2.11", "192.0.2.9"], AAAA: ["2001:db8::1"] },
  alias: { CNAME: ["pages.example.com."] },
  mail: { MX: ["10 mail.example.com."], TXT: ["costs $$5"] },
  route: { route: [] },
  routeWithText: { route: [], TXT: ["verified"] },
} satisfies Record<string, Record<string, readonly string[]>>;

type Use = keyof typeof uses;

/** The part of a stack file that the drill edits. */
export interface Zones {
  readonly zones: readonly string[];
  readonly names: Readonly<Record<string, Use>>;
  readonly target: string;
  readonly ttl: number;
  readonly spelling: "relative" | "absolute" | "upper case";
  readonly intervalSeconds: number;
}

export const targets = { address: "127.9.9.9", name: "edge.example.com" } as const;
const names = [
  "blog",
  "wiki",
  "shop",
  "*.wild",
  "sub",
  "deep.sub",
  "app.sub",
  "www.lab",
  "x.lab",
].map((name) => `${name}.example.org`);
const laterZones = ["sub.example.org", "lab.example.org"];
/** A route of the lab's stack file. */
const fixedRoute = "ai.example.org";

export const questions = [...names, fixedRoute, "foreign.example.org"].flatMap((name) =>
  ["A", "AAAA", "CNAME", "MX", "TXT"].map((type) => `${name} ${type}`),
);

const isWithin = (name: string, zone: string): boolean => `.${name}`.endsWith(`.${zone}`);

const entriesOf = ({ names: used }: Zones) =>
  Object.entries(used).flatMap(([name, use]) =>
    Object.entries<readonly string[]>(uses[use]).map(([type, values]) => ({ name, type, values })),
  );

const routesOf = (state: Zones): readonly string[] =>
  entriesOf(state).flatMap(({ name, type }) => (type === "route" ? name : []));

/** Whether an edit gives a name to a new zone, or from one application to another. */
export function isMoved(name: string, before: Zones, after: Zones): boolean {
  const [former, next] = [before, after].map((state) => routesOf(state).indexOf(name));
  const added = after.zones.filter((zone) => !before.zones.includes(zone));
  return (
    (former !== next && former !== -1 && next !== -1) || added.some((zone) => isWithin(name, zone))
  );
}

/** The answers that the stack file states, as `LocalPowerDns.answers` prints them. */
export function answersOf(state: Zones): readonly string[] {
  const route = state.target === targets.name ? `CNAME ${state.target}.` : `A ${state.target}`;
  return [...entriesOf(state), { name: fixedRoute, type: "route", values: [] }].flatMap(
    ({ name, type, values }) =>
      type === "route"
        ? `${name}. 300 ${route}`
        : values.map(
            (value) => `${name}. ${state.ttl} ${type} ${type === "TXT" ? `"${value}"` : value}`,
          ),
  );
}

export function stackFileOf(base: string, state: Zones): string {
  const { zones, target, ttl, spelling, intervalSeconds } = state;
  const entries = entriesOf(state);
  const zoneOf = (name: string) => zones.findLast((zone) => isWithin(name, zone));
  const spelt = (name: string, zone: string): string => {
    if (spelling === "relative") return name.slice(0, -zone.length - 1) || "@";
    return `${spelling === "absolute" ? name : name.toUpperCase()}.`;
  };
  const recordsOf = (zone: string) =>
    entries
      .filter(({ name, type }) => type !== "route" && zoneOf(name) === zone)
      .map(({ name, type, values }) => ({
        name: spelt(name, zone),
        type,
        values: [...values],
        ttlSeconds: ttl,
      }));
  // Named by position, so an edit also moves host names between applications.
  const apps = routesOf(state).map((name, index) => ({
    name: `web${index}`,
    image: "ghcr.io/me/web:2.4.0",
    site: "home",
    port: 8080,
    hostname: name,
  }));
  const file = parseDocument(base);
  const dns = {
    zones: zones.map((name) => ({ name, records: recordsOf(name) })),
    target,
    externalDns: { intervalSeconds },
  };
  for (const [key, value] of Object.entries(dns)) file.setIn(["config", "hybrid:dns", key], value);
  file.setIn(["config", "hybrid:apps"], apps);
  return file.toString();
}

/** The rules of DNS that the checks of a stack file enforce. */
const isAccepted = ({ zones, names: used, target }: Zones): boolean =>
  Object.entries(used).every(([name, use]) => {
    const isRoute = use.startsWith("route");
    const isCname = use === "alias" || (isRoute && target === targets.name);
    return (
      !(isRoute && name.startsWith("*")) &&
      !(isCname && (zones.includes(name) || use === "routeWithText"))
    );
  });

/** Changes up to four names, and at times the zones, the target, the TTL and the spelling. */
export function randomEdit(state: Zones, random: () => number): Zones {
  const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)] as T;
  const [from, to] = [pick(names), pick(names)];
  const changed = [pick(names), pick(names)].map(
    (name) => [name, pick(Object.keys(uses) as Use[])] as const,
  );
  const next: Zones = {
    ...state,
    zones: [...new Set([...state.zones, ...(random() < 0.25 ? [pick(laterZones)] : [])])],
    names: {
      ...state.names,
      [from]: state.names[to] ?? "none",
      [to]: state.names[from] ?? "none",
      ...Object.fromEntries(changed),
    },
    target: random() < 0.4 ? pick(Object.values(targets)) : state.target,
    ttl: random() < 0.2 ? pick([60, 600]) : state.ttl,
    spelling: pick(["relative", "absolute", "upper case"] as const),
  };
  return isAccepted(next) ? next : randomEdit(state, random);
}
