import { z } from "zod";
import { contains } from "../../../base/cidr";
import { pathFinding } from "../../problems/finding";
import { editFix, placeholder, removalFix, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import { documentationNetworks } from "../../../base/specialNetworks";
import type { PartialSettings } from "../common/check";

/* Values from the examples. Only a real deployment checks them, so they are not among `checks`. */

const name = "example-values-are-replaced";

const exampleDomain = /(?<![\w-])example\.(?:com|net|org)(?![\w-]|\.\w)/i;

const documentationNetworkOf = (cidr: string): string | undefined =>
  documentationNetworks.find((network) => contains(network, cidr));

/** Whether an admin network can reach a VPS, which has only an IPv4 address. */
const givesAccess = (cidr: string | undefined): boolean =>
  cidr !== undefined && !cidr.includes(":") && documentationNetworkOf(cidr) === undefined;

function adminPlaceholders(cidrs: readonly (string | undefined)[]): readonly Problem[] {
  return cidrs.flatMap((cidr, index) => {
    const network = cidr && documentationNetworkOf(cidr);
    if (network === undefined) return [];
    const path = `network.adminCidrs[${index}]`;
    const isNeeded = !cidrs.some(givesAccess) && !network.includes(":");
    return {
      path,
      message: `expected the public address of your connection, got ${formatValue(cidr)}, which is in ${network} (documentation)`,
      ...(isNeeded ? settingFix(path, "<your public IPv4 address>/32") : removalFix(path)),
      // Otherwise the run would close the firewall to every administrator, which no repair may do either.
      ...(cidrs.some(givesAccess) && { finding: { name } }),
    };
  });
}

interface Use {
  readonly keys: readonly PropertyKey[];
  readonly text: string;
}

/** The texts below a value that name an example domain. */
function usesIn(value: unknown, keys: readonly PropertyKey[]): readonly Use[] {
  if (typeof value === "string") return exampleDomain.test(value) ? [{ keys, text: value }] : [];
  if (typeof value !== "object" || value === null) return [];
  // The owner wrote it as `hybrid:backup`.
  if ("isFilled" in value) return [];
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return entries.flatMap(([key, below]) => usesIn(below, [...keys, key]));
}

/** Settings with which a run or a backup fails. */
function unusable({ keys, text }: Use): readonly Problem[] {
  const path = z.core.toDotPath(keys);
  if (path === "certificates.email") {
    const message = `expected an address of your own, got ${formatValue(text)}; Let's Encrypt rejects example domains`;
    return [
      { path, message, ...settingFix(path, placeholder("your e-mail address")), finding: { name } },
    ];
  }
  if (keys.at(-1) !== "endpoint") return [];
  const message = `expected the URL of a real server, got ${formatValue(text)}, which is in an example domain`;
  // Another endpoint restarts the pods that use it.
  const finding = pathFinding(name, path);
  return [{ path, message, ...settingFix(path, placeholder("its https:// URL")), finding }];
}

/** One warning for all names, because a cluster runs without their certificates and records. */
function namePlaceholders([first, ...others]: readonly Use[]): readonly Problem[] {
  if (first === undefined) return [];
  const sections = new Set([first, ...others].map(({ keys }) => `hybrid:${String(keys[0])}`));
  const more = others.length > 0 ? ` and ${others.length} more` : "";
  const [domain = ""] = exampleDomain.exec(first.text) ?? [];
  return [
    {
      path: z.core.toDotPath(first.keys),
      message: `expected a domain of your own, got ${formatValue(first.text)}${more}; an example domain gets no certificates, and cannot be delegated to your name servers`,
      ...editFix(`replace ${domain} by your domain in ${[...sections].join(", ")}`),
      isWarning: true,
    },
  ];
}

/** Finds documentation addresses and example domains. */
export function placeholderProblems(settings: PartialSettings): readonly Problem[] {
  // The free-form values can be passwords or the sample texts of a program.
  const {
    apps = [],
    features = [],
    helmValues: _values,
    talosPatches: _patches,
    policy: _policy,
    ...rest
  } = settings;
  const sections = Object.fromEntries(features.map(({ key, own }) => [key, own]));
  const hostnames = apps.map((app) => ({ hostname: app?.hostname }));
  const uses = usesIn({ ...rest, ...sections, apps: hostnames }, []);
  return [
    ...adminPlaceholders(settings.network?.adminCidrs ?? []),
    ...uses.flatMap(unusable),
    ...namePlaceholders(uses.filter((use) => unusable(use).length === 0)),
  ];
}
