import { readyMadeEntries } from "../../readyMade/entries";
import type { EntryFacts, ReadyMade, Relay, Sibling } from "../../readyMade/entry";
import { podProxy } from "../../readyMade/entry";
import { cleanedPartsOf, foreignFilesStep, isWithin } from "../../readyMade/foreignFiles";
import { uniqueBy } from "../../../base/uniqueBy";
import { homeSiteOf } from "../../../config/sections/absentKeys";
import { webItemOf } from "./lanAddress";
import { withOwnVersion } from "../images/ownVersion";
import type { AppSettings } from "../section";
import { cleanForm } from "../../../config/sections/values/cleanForm";
import { smtpOf, smtpSchema } from "../../mail/section";
import { privateNetworks } from "../../../base/specialNetworks";
import { isRecord, valueAt } from "../../../base/values";

/* Resolves `use`. These functions also read stack files with invalid values. */

type Keys = Readonly<Record<string, unknown>>;

const mapOf = (value: unknown): Keys => (isRecord(value) ? value : {});
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const textOf = (value: unknown): string | undefined =>
  typeof value === "string" ? value : undefined;

/** Whether a key of a feature is set, and not to `false`. */
export const isOn = (value: unknown): boolean => (value ?? false) !== false;

/** The catalogue's entry for an application with a valid `use`. */
export function entryOf(app: unknown): ReadyMade | undefined {
  const use = textOf(valueAt(app, "use")) ?? "";
  return Object.hasOwn(readyMadeEntries, use)
    ? (readyMadeEntries as Readonly<Record<string, ReadyMade>>)[use]
    : undefined;
}

/** `oidc` or `proxy`, from either form of the key `login`. */
export const loginModeOf = (login: unknown): string | undefined =>
  textOf(login) ?? textOf(valueAt(login, "mode"));

function identityOf(own: Keys): Sibling {
  const use = textOf(own["use"]) ?? "";
  const hostname = textOf([own["hostname"]].flat()[0]);
  return { name: textOf(own["name"]) ?? use, use, hostname, own };
}

/** The Gateway connects from the pod network, which is always within a private network. */
function gatewayNetworks(cluster: object): readonly string[] {
  const podCidr = textOf(valueAt(cluster, "network", "podCidr"));
  return podCidr === undefined
    ? privateNetworks.map(({ cidr }) => cidr).filter((cidr) => !cidr.includes(":"))
    : [podCidr];
}

function relayOf(section: unknown): Relay | undefined {
  if (section === undefined) return undefined;
  const smtp = smtpOf({ smtp: smtpSchema.safeParse(cleanForm(smtpSchema, section)).data });
  if (smtp === undefined) return undefined;
  return { security: smtp.security, hasUser: smtp.username !== undefined, from: smtp.from };
}

/** @param cluster the sections of the stack file, or its settings */
export function factsOf(own: Keys, cluster: object): EntryFacts {
  const { name, hostname } = identityOf(own);
  const mode = loginModeOf(own["login"]);
  const groups = listOf(valueAt(own, "login", "groups")).map((group) => String(group).trim());
  const relay = own["smtp"] === false ? undefined : relayOf(valueAt(cluster, "smtp"));
  const inPod = mode === "proxy" || isOn(own["scaleToZero"]) ? [podProxy] : [];
  const facts: EntryFacts = {
    name,
    hostname,
    own,
    files: Object.keys({ ...mapOf(own["files"]), ...mapOf(own["templates"]) }),
    variables: Object.keys({ ...mapOf(own["env"]), ...mapOf(own["secrets"]) }),
    gatewayNetworks: [...gatewayNetworks(cluster), ...inPod],
    database: isOn(own["database"]),
    login: mode !== undefined && mode === loginModeOf(entryOf(own)?.login),
    ...(groups.length > 0 && { groups }),
    smtp: relay !== undefined,
    ...(relay && { relay }),
    sharedStorage: valueAt(cluster, "sharedStorage") !== undefined,
    inferenceHostname: textOf(valueAt(cluster, "inference", "hostname")),
    models: listOf(valueAt(cluster, "inference", "models")).flatMap(
      (model) => textOf(valueAt(model, "name")) ?? [],
    ),
    hasModelKeys: valueAt(cluster, "inference", "proxy", "kind") !== "oauth2-proxy",
    homeNetwork: textOf(
      valueAt(homeSiteOf({ sites: mapOf(valueAt(cluster, "sites")) }), "lanCidr"),
    ),
    siblings: listOf(valueAt(cluster, "apps"))
      .filter((other) => entryOf(other) !== undefined)
      .map((other) => identityOf(mapOf(other)))
      .filter((other) => other.name !== name),
  };
  if (own["ports"] === undefined) return facts;
  const port = own["port"] ?? entryOf(own)?.settings(facts)["port"];
  return webItemOf(port, own["ports"]) === undefined ? facts : { ...facts, hasLanAddress: true };
}

/**
 * The variables of an entry that the owner does not set in another way. He can turn a variable into a secret,
 * and the reverse. Some programs accept a name in any case.
 */
function keptVariables(ofEntry: unknown, own: unknown, { variables }: EntryFacts): Keys {
  const taken = variables.map((name) => name.toLowerCase());
  const kept = Object.entries(mapOf(ofEntry)).filter(
    ([name]) => !taken.includes(name.toLowerCase()) || Object.hasOwn(mapOf(own), name),
  );
  return { ...Object.fromEntries(kept), ...mapOf(own) };
}

function cleanedSharesOf(
  entry: ReadyMade,
  shared: Keys,
  cluster: object,
): Record<string, readonly string[]> {
  const isReadOnly = (directory = ""): boolean =>
    valueAt(cluster, "shares", /^[^:]+(?=:)/.exec(directory)?.[0] ?? "", "readOnly") === true;
  return Object.fromEntries(
    Object.keys(shared)
      .filter((mount) => !isReadOnly(textOf(shared[mount])))
      .map((mount) => [mount, cleanedPartsOf(entry, mount)] as const)
      .filter(([, parts]) => parts.length > 0),
  );
}

/** The settings of a ready-made application under those of its owner. Other applications stay as they are. */
export function withReadyMade<Own extends Partial<AppSettings>>(own: Own, cluster: object): Own {
  const entry = entryOf(own);
  if (entry === undefined) return own;
  const facts = factsOf(own, cluster);
  const mine: Keys = own;
  const ofEntry = withOwnVersion(entry, entry.settings(facts), own);
  const isShared = (path: string): boolean => Object.hasOwn(mapOf(mine["shared"]), path);
  const volumes = Object.entries(mapOf(ofEntry["volumes"]));
  const replacedVolumes = [
    ...volumes.map(([path]) => path),
    ...(entry.dataDirectories ?? []),
  ].filter(isShared);
  const cleanedShares = cleanedSharesOf(entry, mapOf(mine["shared"]), cluster);
  const guard = foreignFilesStep(entry, Object.values(cleanedShares).flat());
  const settings: Keys = {
    ...ofEntry,
    ...(guard && { cleanedShares, setup: [guard, ...listOf(ofEntry["setup"])] }),
    ...(replacedVolumes.length > 0 && {
      replacedVolumes,
      volumes: Object.fromEntries(volumes.filter(([path]) => !isShared(path))),
    }),
  };
  const maps = ["files", "templates", ...(entry.volumesAreReplaced ? [] : ["volumes"])];
  // A file of the owner replaces one of the entry, also of the other kind.
  const ownFiles = {
    ...mapOf(mine["files"]),
    ...mapOf(mine["templates"]),
    ...mapOf(mine["secretFiles"]),
  };
  const addedMap = (key: string): Keys => ({
    ...Object.fromEntries(
      Object.entries(mapOf(settings[key])).filter(([path]) => !(path in ownFiles)),
    ),
    ...mapOf(mine[key]),
  });
  const addedList = (key: string): readonly unknown[] => {
    const nameOf = (item: unknown): unknown => valueAt(item, "name") ?? item;
    const all = [...listOf(settings[key]), ...listOf(mine[key])];
    return uniqueBy(all, nameOf);
  };
  const kept = Object.keys({ ...own.volumes, ...mapOf(own.shared ?? settings["shared"]) });
  const isFree = (path: unknown): boolean =>
    !kept.some((directory) => isWithin(String(path), directory));
  const scratch = new Set([...listOf(settings["scratch"]).filter(isFree), ...listOf(own.scratch)]);
  const portOf = (item: unknown): string =>
    JSON.stringify([valueAt(item, "port"), valueAt(item, "protocol") ?? "tcp"]);
  const addedPorts = (key: string): readonly unknown[] => [
    ...listOf(mine[key]),
    ...listOf(settings[key]).filter(
      (item) => !listOf(mine[key]).map(portOf).includes(portOf(item)),
    ),
  ];
  const added = (keys: readonly string[], join: (key: string) => unknown): Keys =>
    Object.fromEntries(keys.filter((key) => key in settings).map((key) => [key, join(key)]));
  return {
    ...settings,
    ...own,
    ...added(["env", "secrets"], (key) => keptVariables(settings[key], mine[key], facts)),
    ...added(maps, addedMap),
    ...added(["calls", "containers", "setup"], addedList),
    ...added(["scratch"], () => [...scratch]),
    // The request for an address closes no other port.
    ...added(facts.hasLanAddress ? ["ports"] : [], addedPorts),
  };
}
