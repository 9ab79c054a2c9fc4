import { type Fix, placeholder, settingFix } from "../../problems/fix";
import { nearest } from "../../../base/nearest";
import { regionOf } from "../../model/cost/regions";
import { formatValue, parsePath, type Problem } from "../../problems/problem";
import type { VpsNodeSettings } from "../../sections/settings";
import { type ServerType, serverTypes } from "../../sections/values/serverTypes";
import { ownValue, valueAtPath } from "../../../base/values";
import { type Check, type NodeAt, type PartialSettings, vpsNodesOf } from "../common/check";
import { localPathSize } from "../storage/localPathSize";
import { closestType, type Size } from "./serverTypeChoice";
import { fitsOnVps, runsQuorumPods } from "./vpsMemory";

/** Until this day, Hetzner also sold the types that are now limited to the US in Europe and Asia. */
const limitedSince = "2026-01-01";

const armTypes: Readonly<Record<string, Size>> = {
  cax11: { cores: 2, memoryGiB: 4 },
  cax21: { cores: 4, memoryGiB: 8 },
  cax31: { cores: 8, memoryGiB: 16 },
  cax41: { cores: 16, memoryGiB: 32 },
};

/** The fix that gives a VPS the type closest to a size with which the other checks pass. */
function typeFix(
  settings: PartialSettings,
  { path, node }: NodeAt<VpsNodeSettings>,
  size: Size,
): Fix {
  const location = node.location ?? settings.sites?.vps?.location ?? "";
  const passing = closestType(
    settings,
    location,
    size,
    (serverType) =>
      (!runsQuorumPods(node) || fitsOnVps(settings, serverType)) &&
      localPathSize({ nodes: [{ ...node, serverType }] }).length === 0,
  );
  const type = passing ?? closestType(settings, location, size, () => true);
  return settingFix(`${path}.serverType`, type ?? placeholder("another type"));
}

/** Rejects a server type that Hetzner does not sell in the location of the VPS. */
export const serverLocations: Check = (settings) =>
  vpsNodesOf(settings).flatMap((vps) => {
    const { serverType, orderedOn, location = settings.sites?.vps?.location } = vps.node;
    const region = location && regionOf(location);
    if (serverType === undefined || region === undefined) return [];
    const type: ServerType = serverTypes[serverType];
    if (type.soldIn.includes(region)) return [];
    if (orderedOn !== undefined && orderedOn < limitedSince) return [];
    const message = `expected a type that is sold in ${location}, got ${formatValue(serverType)}, which is not sold there`;
    return [{ path: `${vps.path}.serverType`, message, ...typeFix(settings, vps, type) }];
  });

/**
 * The problems of server types that the schema does not know. Their fixes depend on other settings.
 *
 * @param input the settings as they are written
 */
export const unknownServerTypes = (settings: PartialSettings, input: unknown): readonly Problem[] =>
  vpsNodesOf(settings).flatMap((vps): readonly Problem[] => {
    const path = `${vps.path}.serverType`;
    const written = valueAtPath(input, parsePath(path));
    if (vps.node.serverType !== undefined || typeof written !== "string") return [];
    const names = Object.keys(serverTypes);
    const arm = ownValue(armTypes, written.toLowerCase());
    const similar = ownValue<Size>(serverTypes, nearest(written, names) ?? "");
    const message =
      arm === undefined
        ? `expected one of ${names.join(", ")}, got ${formatValue(written)}`
        : `expected an x86 type, got ${formatValue(written)}; ARM servers are not supported`;
    return [{ path, message, ...typeFix(settings, vps, arm ?? similar ?? serverTypes.cpx31) }];
  });
