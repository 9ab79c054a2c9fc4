import { serviceAddress } from "../../../base/cidr";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { podsOf, tcp } from "../../../config/names/networkRules";
import { placementOf } from "../../../config/model/nodes/placement";
import type { CoreSettings } from "../../../config/sections/settings";
import { nginxContainer, stateMount, stateVolume, streamConfiguration } from "./nginx";
import { namespace, type RemoteAccess, serverName } from "./schema";
import { proxmoxApi } from "./tunnel";
import { deployment, labelsOf } from "./workload";

/* A VPS has no route to the LAN, so a pod at home forwards the TCP connections to Proxmox. */

const name = "proxmox-relay";

interface Relay {
  readonly port: number;
  /** Address and port of the Service. */
  readonly destination: string;
  readonly upstream: string;
}

const addressOf = ({ network }: CoreSettings): string => serviceAddress(network.serviceCidr, 14);

/** One for each entry of `proxmox`. None if the server is at home. */
export function relaysOf(own: RemoteAccess, core: CoreSettings): readonly Relay[] {
  const api = proxmoxApi(own, core);
  if (api === undefined || placementOf(core).entrySite === "home") return [];
  return own.proxmox.map((host, index) => {
    const port = 8006 + index;
    return { port, destination: `${addressOf(core)}:${port}`, upstream: `${host}:${api.port}` };
  });
}

/** Egress rules. */
export function toProxmox(own: RemoteAccess, core: CoreSettings) {
  const api = proxmoxApi(own, core);
  return api === undefined
    ? []
    : [{ toCIDR: own.proxmox.map((host) => `${host}/32`), toPorts: [tcp(api.port)] }];
}

function script(relays: readonly Relay[]): string {
  const file = `${stateMount.mountPath}/nginx.conf`;
  const servers = relays.map(
    (relay) => `server { listen ${relay.port}; proxy_pass ${relay.upstream}; }`,
  );
  return `cat >${file} <<'END'\n${streamConfiguration(servers)}END\nexec nginx -e stderr -c ${file}`;
}

export function relayObjects(own: RemoteAccess, core: CoreSettings): readonly PlannedObject[] {
  const relays = relaysOf(own, core);
  if (relays.length === 0) return [];
  // A run must end the access of a device also while home is away.
  const annotations = { "pulumi.com/skipAwait": "true" };
  const container = {
    name,
    ...nginxContainer,
    command: ["/bin/sh", "-ec", script(relays)],
    volumeMounts: [stateMount],
  };
  return [
    ciliumPolicy({
      metadata: { name, namespace },
      spec: {
        endpointSelector: { matchLabels: labelsOf(name) },
        ingress: [{ fromEndpoints: [podsOf(namespace, labelsOf(serverName))] }],
        egress: toProxmox(own, core),
      },
    }),
    kubernetesObject({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name, namespace, annotations },
      spec: {
        clusterIP: addressOf(core),
        selector: labelsOf(name),
        ports: relays.map(({ port }) => ({ name: `tcp-${port}`, port })),
      },
    }),
    deployment(name, "home", { containers: [container], volumes: [stateVolume] }, annotations),
  ];
}
