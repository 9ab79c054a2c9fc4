import type { AppSettings } from "../appSchema";
import { isHomeOnly } from "./homeAccess";

/** A port of an application besides its HTTP port. */
export interface AppPort {
  readonly port: number;
  readonly protocol: "tcp" | "udp";
  /** Port on the addresses of the entry; with `access: home`, on those of the home nodes. */
  readonly publicPort?: number;
}

/** The entries of `ports` with their defaults. */
export const portsOf = ({ ports = [] }: Pick<AppSettings, "ports">): readonly AppPort[] =>
  ports.map(({ port, protocol = "tcp", publish = false }) => ({
    port,
    protocol,
    ...(publish !== false && { publicPort: publish === true ? port : publish }),
  }));

/** A port as messages and the policy pack write it: `22/tcp`. */
export const portText = ({ port, protocol }: AppPort): string => `${port}/${protocol}`;

/** The ports with `publish`, by the numbers that clients use. */
export const publishedPortsOf = (app: Pick<AppSettings, "ports">): readonly AppPort[] =>
  portsOf(app).flatMap(({ publicPort: port, protocol }) =>
    port === undefined ? [] : [{ port, protocol }],
  );

/** The ports that the firewall of the VPS opens for applications. */
export const publicPortsOf = (
  apps: readonly Pick<AppSettings, "name" | "ports" | "access">[],
): readonly (AppPort & { readonly description: string })[] =>
  apps
    .filter((app) => !isHomeOnly(app))
    .flatMap((app) =>
      publishedPortsOf(app).map((port) => ({ ...port, description: `Application ${app.name}` })),
    );
