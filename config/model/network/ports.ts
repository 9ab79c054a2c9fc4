import type { FeaturePort, PlannedFeature } from "../plans/plan";
import { isHomeOnly } from "./appAccess";
import type { AppEntrySettings } from "../../sections/settings";

/* The ports that the firewall and the Gateway open for applications and features. */

/** A port or a range of ports of an application, besides its HTTP port. */
export interface AppPort {
  readonly port: number;
  /** The last port of a range. */
  readonly to?: number;
  readonly protocol: "tcp" | "udp";
  /** Port on the addresses of the entry; with `access: home`, on those of the home nodes. */
  readonly publicPort?: number;
}

/** The entries of `ports` with their defaults. */
export const portsOf = ({ ports = [] }: Pick<AppEntrySettings, "ports">): readonly AppPort[] =>
  ports.map(({ port, to = port, protocol = "tcp", publish = false }) => ({
    port,
    ...(to > port && { to }),
    protocol,
    ...(publish !== false && { publicPort: publish === true ? port : publish }),
  }));

/** The single ports of a range. */
export const eachPort = ({ port, to = port, protocol, publicPort }: AppPort): readonly AppPort[] =>
  Array.from({ length: to - port + 1 }, (_, offset) => ({
    port: port + offset,
    protocol,
    ...(publicPort !== undefined && { publicPort: publicPort + offset }),
  }));

/** `22` or `10000-10100`. */
export const rangeText = ({ port, to }: Pick<AppPort, "port" | "to">): string =>
  to === undefined ? String(port) : `${port}-${to}`;

/** A port as messages and the policy pack write it: `22/tcp`. */
export const portText = (port: AppPort): string => `${rangeText(port)}/${port.protocol}`;

/** The ports with `publish`, by the numbers that clients use. */
export const publishedPortsOf = (app: Pick<AppEntrySettings, "ports">): readonly AppPort[] =>
  portsOf(app).flatMap(({ port: first, to, publicPort: port, protocol }) =>
    port === undefined
      ? []
      : [{ port, ...(to !== undefined && { to: port + to - first }), protocol }],
  );

/** The ports that the firewall of the VPS opens for applications. */
export const publicPortsOf = (
  apps: readonly Pick<AppEntrySettings, "name" | "ports" | "access">[],
): readonly (AppPort & { readonly description: string })[] =>
  apps
    .filter((app) => !isHomeOnly(app))
    .flatMap((app) =>
      publishedPortsOf(app).map((port) => ({ ...port, description: `Application ${app.name}` })),
    );

/** The same for the enabled features. */
export const featurePortsOf = (features: readonly PlannedFeature[] = []): readonly FeaturePort[] =>
  features.flatMap(({ publishedPorts = [] }) => publishedPorts);

/** A path of the host names with its own port. */
export interface PathRoute {
  /** Without a final slash. */
  readonly path: string;
  readonly port: number;
}

/** An HTTPRoute has 16 rules, and `/` takes one. */
export const maximumRoutes = 15;
