import { appsIn } from "../../apps/model/resolved";
import { serviceAddress } from "../../../base/cidr";
import { type AppPort, eachPort, publishedPortsOf } from "../../../config/model/network/ports";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import type { Settings } from "../../../config/sections/settings";
import { streamConfiguration } from "./nginx";

/*
 * The addresses of the home nodes lead only to local pods, and the cluster IP of a Service is known only after its
 * creation. So nginx in the server's pod forwards the published ports to their Services by name.
 */

interface ForwardedPort extends AppPort {
  readonly app: string;
  /** That of nginx. */
  readonly localPort: number;
}

export const forwardedPorts = (settings: Settings): readonly ForwardedPort[] =>
  appsIn(settings)
    .filter(isHomeOnly)
    .toSorted((first, second) => (first.name < second.name ? -1 : 1))
    .flatMap((app) =>
      publishedPortsOf(app)
        .flatMap(eachPort)
        .map((port) => ({ ...port, app: app.name })),
    )
    .map((appPort, index) => ({ ...appPort, localPort: 10000 + index }));

/** With a variable, nginx resolves the name when it connects, so it also starts without the Service. */
const server = ({ app, port, protocol, localPort }: ForwardedPort): string =>
  `server { listen ${localPort}${protocol === "udp" ? " udp" : " so_keepalive=on; proxy_timeout 1d"}; ` +
  `set $service ${app}-home.${app}.svc.cluster.local:${port}; proxy_pass $service; }`;

export function forwarderConfiguration(settings: Settings): string {
  const servers = forwardedPorts(settings).map(server);
  const resolver = `resolver ${serviceAddress(settings.network.serviceCidr, 10)} ipv6=off;`;
  return streamConfiguration([resolver, ...servers]);
}
