import { homeSiteOf, proxmoxOf } from "../../../config/sections/absentKeys";
import { duplicates } from "../../../base/lists";
import { hasValidRoles, runsWorkloadsAtHome } from "../../../config/checks/common/check";
import { isOwnNetwork } from "../../../config/checks/network/entryReachability";
import { clusterServiceOn } from "../../../config/checks/network/publishedPorts";
import { contains, isNetwork, overlap, prefixLengthOf } from "../../../base/cidr";
import {
  editFix,
  entryEditFix,
  type Fix,
  placeholder,
  removalFix,
  settingFix,
} from "../../../config/problems/fix";
import { scopeOf } from "../../../config/model/dns/recordTargets";
import { hasSite } from "../../../config/model/nodes/topology";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import { privateNetworks } from "../../../base/specialNetworks";
import { type ValidParts, validParts } from "../../../config/sections/values/validParts";
import { valueAtPath } from "../../../base/values";
import { loginSchema } from "../login/schema";
import { defaults, type RemoteAccess } from "./schema";
import { deviceAddresses } from "./tunnel";

type Own = ValidParts<RemoteAccess>;
type Core = ValidParts<CoreSettings>;
type Written = Readonly<Record<string, unknown>>;

function problem(
  key: string,
  expected: string,
  value: unknown,
  fixOf: (path: string) => Fix,
): Problem {
  const path = `remoteAccess.${key}`;
  const got = value === undefined ? "nothing" : formatValue(value);
  return { path, message: `expected ${expected}, got ${got}`, ...fixOf(path) };
}

const setTo =
  (value: Parameters<typeof settingFix>[1]) =>
  (path: string): Fix =>
    settingFix(path, value);

/** What else uses a UDP port of the nodes. */
function userOfPort(port: number, { dns }: Core): string | undefined {
  if (port >= 30000 && port <= 32767) return "the node ports of Kubernetes";
  if (port === 53 && dns?.zones?.length) return "the name servers";
  return clusterServiceOn({ port, protocol: "udp" });
}

function portProblems({ port }: Own, core: Core): readonly Problem[] {
  if (port === undefined) return [];
  const user = userOfPort(port, core);
  return user === undefined
    ? []
    : [problem("port", `a port that does not belong to ${user}`, port, setTo(defaults.port))];
}

function cidrProblems({ cidr }: Own, core: Core): readonly Problem[] {
  if (cidr === undefined) return [];
  const home = homeSiteOf(core);
  const taken = [core.network?.podCidr, core.network?.serviceCidr, home?.lanCidr].flatMap(
    (network) => network ?? [],
  );
  const isFree = (candidate: string): boolean =>
    !taken.some((network) => overlap(candidate, network));
  const isPrivate = privateNetworks.some((network) => contains(network.cidr, cidr));
  if (prefixLengthOf(cidr) === 24 && isNetwork(cidr) && isPrivate && isFree(cidr)) return [];
  const free = [defaults.cidr, "172.29.213.0/24", "192.168.213.0/24"].find(isFree);
  return [
    problem(
      "cidr",
      `a private /24 outside ${taken.join(", ")}`,
      cidr,
      setTo(free ?? placeholder("network")),
    ),
  ];
}

function siteProblems({ proxmox = [] }: Own, core: Core, written: Written): readonly Problem[] {
  if (!hasValidRoles(core)) return [];
  const hasEndpoint =
    hasSite(core, "vps") || valueAtPath(written, ["remoteAccess", "endpoint"]) !== undefined;
  return [
    ...(hasEndpoint
      ? []
      : [
          problem(
            "endpoint",
            "the public name or address of your router, because the cluster has no VPS",
            undefined,
            setTo(placeholder("name or address")),
          ),
        ]),
    ...(proxmox.length === 0 || (runsWorkloadsAtHome(core) && proxmoxOf(core) !== undefined)
      ? []
      : [
          problem(
            "proxmox",
            `no address, because ${runsWorkloadsAtHome(core) ? "the stack has no Proxmox" : "no node at home runs workloads"}`,
            proxmox,
            removalFix,
          ),
        ]),
  ];
}

function endpointWarnings({ endpoint }: Own, core: Core): readonly Problem[] {
  if (endpoint === undefined) return [];
  const scope = scopeOf(endpoint);
  const isOfCarrier = scope === "carrier-grade NAT";
  if (scope === "public" || (isOfCarrier && isOwnNetwork(endpoint, core))) return [];
  const path = "remoteAccess.endpoint";
  const fix = hasSite(core, "vps")
    ? removalFix(path)
    : editFix(
        isOfCarrier
          ? `remove hybrid:${path} and add a VPS as the entry; or get a public IPv4 address from your internet provider, and write that`
          : "write the public address or name of your router",
      );
  const message = `expected a public address, got ${formatValue(endpoint)} (${scope}); no device connects from the internet (docs/applications/host-names.md#from-the-internet)`;
  return [{ path, message, ...fix, isWarning: true }];
}

function ownerProblems({ devices = [] }: Own, written: Written): readonly Problem[] {
  // An invalid section has no parts.
  const login = validParts(loginSchema.optional(), written["login"]);
  const people = (login?.people ?? []).flatMap((person) => person?.username ?? []);
  return devices.flatMap((device, index) => {
    if (device === undefined) return [];
    const key = `devices[${index}]`;
    const stated = ["person", "role"].filter(
      (key) => valueAtPath(written, ["remoteAccess", "devices", index, key]) !== undefined,
    );
    if (stated.length === 0)
      return problem(`${key}.role`, "a role, or 'person'", undefined, setTo("user"));
    if (stated.length === 2)
      return problem(`${key}.role`, "no role beside 'person'", device.role, removalFix);
    if (device.person === undefined || people.includes(device.person)) return [];
    return problem(
      `${key}.person`,
      `one of hybrid:login.people (${people.join(", ") || "none"})`,
      device.person,
      () => entryEditFix("remove the device, correct the name, or replace 'person' by 'role'"),
    );
  });
}

function identityProblems({ cidr, devices = [] }: Own): readonly Problem[] {
  const addAgain = (): Fix =>
    entryEditFix("remove the device, and add it again with 'hybrid device add'");
  const valuesOf = (field: "name" | "address" | "publicKey") =>
    devices.flatMap((device, index) =>
      device?.[field] === undefined
        ? []
        : { key: `devices[${index}].${field}`, value: device[field] },
    );
  const usable = cidr === undefined ? undefined : deviceAddresses(cidr);
  return [
    ...(["name", "address", "publicKey"] as const)
      .flatMap((field) => duplicates(valuesOf(field), ({ value }) => value))
      .map(([{ key, value }, earlier]) =>
        problem(key, `another value than ${earlier.key}`, value, addAgain),
      ),
    ...valuesOf("address")
      .filter(({ value }) => usable?.includes(value) === false)
      .map(({ key, value }) =>
        problem(key, `an address from ${usable?.[0]} to ${usable?.at(-1)}`, value, addAgain),
      ),
  ];
}

export function checkRemoteAccess(
  own: Own,
  core: Core,
  _enabled?: readonly string[],
  written: Written = {},
): readonly Problem[] {
  const ofCidr = cidrProblems(own, core);
  return [
    ...portProblems(own, core),
    ...ofCidr,
    ...siteProblems(own, core, written),
    ...endpointWarnings(own, core),
    ...ownerProblems(own, written),
    ...identityProblems(ofCidr.length > 0 ? { ...own, cidr: undefined } : own),
  ];
}
