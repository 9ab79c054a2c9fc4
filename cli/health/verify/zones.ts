import { parseZones } from "../../../config/model/dns/parseZones";
import type { Settings } from "../../../config/sections/settings";
import type { Finding } from "../checks/check";
import type { Lack, VerifyContext } from "./check";
import { type Diagnosis, notJoined } from "./diagnosis";
import { nodeAddresses } from "./nodeAddresses";

export interface NameServer {
  readonly host: string;
  readonly node: string;
  readonly address: string;
}

interface Zones {
  readonly zones: readonly string[];
  readonly servers: readonly NameServer[];
  /** One for each name server whose node has no address. */
  readonly absent: readonly Finding[];
}

/** The zones that the cluster serves, and its name servers. */
export async function zonesOf({ sandbox, settings }: VerifyContext): Promise<Zones> {
  const { zones, nameServers } = parseZones(settings.dns);
  const addresses = await nodeAddresses(sandbox);
  const all = nameServers.map(({ host, node }) => ({
    host,
    node,
    address: addresses.get(node) ?? "",
  }));
  return {
    zones: zones.map(({ name }) => name),
    servers: all.filter(({ address }) => address !== ""),
    absent: all.filter(({ address }) => address === "").map(({ node }) => notJoined(node)),
  };
}

export const lackingZones = ({ dns }: Settings): Lack | undefined =>
  dns.zones.length > 0 ? undefined : ["zones", "the stack has no dns.zones"];

/** For a name server that responds, but not with a zone. */
export const notServed = (status: string): Diagnosis =>
  status === "SERVFAIL"
    ? { cause: "the Galera node of its VPS is down", fix: "docs/runbooks/dns-database.md" }
    : {
        cause: "the zone is not deployed, or powerdns-operator has not created it",
        fix: "hybrid up; then docs/runbooks/dns-database.md#a-record-is-not-served",
      };
