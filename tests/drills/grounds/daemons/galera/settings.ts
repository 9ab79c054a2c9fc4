import {
  type ServerSettings,
  serverSettings,
} from "../../../../../components/galeraDns/galera/serverConfiguration";
import type { GaleraOptions } from "../../../../../config/model/dns/galeraOptions";
import { root } from "../../../../../base/root";
import { loadSettings } from "../../../../support/loadSettings";
import { features } from "../../../../../platform/features";

/** The settings of a Galera cluster that differ between clusters. */
export interface GaleraSettings {
  readonly wan: GaleraOptions;
  readonly server: ServerSettings;
}

/**
 * The settings of production with half of the timeouts, because there is no latency, and with
 * less memory, because all Galera nodes share one machine.
 *
 * @param version of the installed server
 */
export function drillSettings(version: string): GaleraSettings {
  const { dns } = loadSettings(root, "prod", features);
  return {
    wan: {
      ...dns.galera,
      keepaliveSeconds: 0.5,
      suspectSeconds: 8,
      inactiveSeconds: 15,
      installSeconds: 15,
      gcacheMiB: 32,
    },
    server: { ...serverSettings(dns), version, bufferPoolMiB: 64 },
  };
}
