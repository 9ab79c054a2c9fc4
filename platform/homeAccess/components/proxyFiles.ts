import type { PathRoute } from "../../../config/model/network/ports";
import type { HomeAccess } from "../model";
import { routesService } from "../../apps/components/appNames";
import { logEncoder } from "../../../components/gpuInference/proxy/caddy";
import type { CaddyRoute } from "../../../components/gpuInference/proxy/caddyDocument";
import { proxyPort, proxyTunnelPort } from "./names";

/** An application behind the home proxy. */
export interface HomeRoute {
  /** Name of the application, its namespace and its Service. */
  readonly name: string;
  readonly hostnames: readonly string[];
  /** Port of the container, not of the Service. */
  readonly port: number;
  /** Set for external pods: its Service, and the labels of the pods with `port` and with `paths`. */
  readonly external?: { readonly service: string } & Record<
    "front" | "pods",
    Readonly<Record<string, string>>
  >;
  /** The longest first. */
  readonly paths?: readonly PathRoute[];
  readonly internalPaths?: readonly string[];
}

export const directories = {
  configuration: "/etc/caddy",
  certificate: "/etc/certificate",
  state: "/var/lib/caddy",
} as const;
export const configurationName = "caddy.json";
/** Key and certificate in one file, so that Caddy never reads half of a renewal. */
export const certificateName = "tls-combined.pem";

const respond = (status: number, body: string): CaddyRoute => ({
  handle: [{ handler: "static_response", status_code: status, body: `${body}\n` }],
  terminal: true,
});

const forward = (match: Readonly<Record<string, unknown>>, dial: string): CaddyRoute => ({
  match: [match],
  handle: [
    {
      handler: "reverse_proxy",
      upstreams: [{ dial }],
      // Caddy replaces a client's X-Forwarded-For, -Host and -Proto itself.
      headers: {
        request: { set: { "X-Real-Ip": ["{http.request.remote.host}"] }, delete: ["Forwarded"] },
      },
    },
  ],
  terminal: true,
});

const forwards = ({
  name,
  hostnames: host,
  paths = [],
  internalPaths = [],
  external,
}: HomeRoute): readonly CaddyRoute[] => [
  // Caddy compares the decoded and cleaned path, in any case.
  ...internalPaths.map((path) => ({
    match: [{ host, path: ["", "/*", ";*", ".*"].map((rest) => path + rest) }],
    ...respond(404, "Only pods of the cluster reach this path."),
  })),
  ...paths.map(({ path, port }) =>
    forward({ host, path: [path, `${path}/*`] }, `${routesService(name)}.${name}.svc:${port}`),
  ),
  forward({ host }, `${external?.service ?? name}.${name}.svc:80`),
];

/** JSON configuration of Caddy. It judges a client by the source of its connection, never by a header. */
export function proxyConfiguration(
  routes: readonly HomeRoute[],
  {
    clientCidrs,
    clusterCidrs,
    tunnel,
  }: Pick<HomeAccess, "clientCidrs" | "clusterCidrs" | "tunnel">,
): string {
  const from = (ranges: readonly string[]) => ({ remote_ip: { ranges } });
  const server = (port: number, refused: CaddyRoute["match"]) => ({
    listen: [`:${port}`],
    protocols: ["h1", "h2"],
    automatic_https: { disable: true },
    tls_connection_policies: [{}],
    read_header_timeout: "30s",
    routes: [
      { match: refused, ...respond(403, "Only clients in the home network are allowed.") },
      ...routes.flatMap(forwards),
      respond(404, "No application has this host name."),
    ],
  });
  const config = {
    admin: { listen: `unix/${directories.state}/admin.sock`, config: { persist: false } },
    storage: { module: "file_system", root: directories.state },
    logging: { logs: { default: { writer: { output: "stdout" }, encoder: logEncoder } } },
    apps: {
      tls: {
        // A folder may be empty, so Caddy also starts before the first certificate exists.
        certificates: { load_folders: [directories.certificate] },
        // It needs the internet.
        disable_ocsp_stapling: true,
      },
      http: {
        servers: {
          home: server(proxyPort, [{ not: [from(clientCidrs)] }, from(clusterCidrs)]),
          // The network policy decides which pods.
          ...(tunnel && { tunnel: server(proxyTunnelPort, [{ not: [from([tunnel.podCidr])] }]) }),
        },
      },
    },
  };
  return `${JSON.stringify(config, undefined, 2)}\n`;
}

const configuration = `--config ${directories.configuration}/${configurationName}`;

/** Runs Caddy, which reads its certificate only when it loads its configuration. */
export const proxyScript = `digest() { cat ${directories.certificate}/${certificateName} 2>/dev/null | sha256sum; }
loaded=$(digest)
while sleep 5; do
  found=$(digest)
  [ "$found" = "$loaded" ] || { caddy reload --force ${configuration} && loaded=$found; }
done &
exec caddy run ${configuration}`;
