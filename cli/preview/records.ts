import { isIPv4 } from "node:net";
import { type Json, objectsAt, textAt } from "../../config/json";
import { homeAccessOf, homeHostnames } from "../../config/planning/homeAccess";
import { manualRecords } from "../../config/planning/hostnames";
import type { Settings } from "../../config/schema";

/**
 * The DNS records that the owner creates, as lines of a zone file.
 *
 * @param outputs of the stack, with the addresses of the servers that exist
 */
export function recordLines(settings: Settings, outputs: Json): readonly string[] {
  const addresses = objectsAt(outputs, "nodes")
    .map((node) => [textAt(node, "name"), textAt(node, "address")] as const)
    .filter(([, address]) => isIPv4(address));
  const records = manualRecords(settings, new Map(addresses));
  const width = Math.max(...records.map(({ name }) => name.length + 1));
  return records.flatMap(({ name, type, values }) =>
    values.map(
      (value) => `${`${name}.`.padEnd(width)}  ${type}  ${value}${type === "CNAME" ? "." : ""}`,
    ),
  );
}

/**
 * The records that the resolver of the LAN needs for applications with `access: home`, and who can use them.
 *
 * @param declared host names of such applications in the run, which also has those of the owner's code
 */
export function homeLines(settings: Settings, declared: readonly string[] = []): readonly string[] {
  const hostnames = [...new Set([...homeHostnames(settings.apps), ...declared])];
  const home = homeAccessOf(settings);
  if (home === undefined || hostnames.length === 0) return [];
  const width = Math.max(...hostnames.map(({ length }) => length + 1));
  return [
    ...hostnames.flatMap((name) =>
      home.addresses.map((address) => `${`${name}.`.padEnd(width)}  A  ${address}`),
    ),
    `Only clients in ${home.clientCidrs.join(", ")} can connect (hybrid:sites.home.clientCidrs).`,
  ];
}
