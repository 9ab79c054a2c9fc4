import { ownValue } from "../../../base/values";
import type { AppSettings } from "../section";
import { contains } from "../../../base/cidr";
import {
  type Destination,
  destinationsOf,
  isNetwork,
} from "../../../config/model/network/destinations";
import { privateNetworks } from "../../../base/specialNetworks";

export type Vpn = NonNullable<AppSettings["vpn"]>;

/** The providers that Gluetun connects to with WireGuard, with the port of their servers. */
export const wireGuardPorts: Readonly<Record<string, number>> = {
  airvpn: 1637,
  fastestvpn: 51820,
  ivpn: 58237,
  mullvad: 51820,
  nordvpn: 51820,
  protonvpn: 51820,
  surfshark: 51820,
  windscribe: 1194,
};

export const usesWireGuard = ({ env }: Vpn): boolean =>
  (env?.["VPN_TYPE"] ?? "wireguard") === "wireguard";

const portVariable = (vpn: Vpn): string =>
  usesWireGuard(vpn) ? "WIREGUARD_ENDPOINT_PORT" : "OPENVPN_ENDPOINT_PORT";

const defaultPort = (vpn: Vpn): number | undefined =>
  usesWireGuard(vpn) ? ownValue(wireGuardPorts, vpn.provider) : undefined;

/** The port of the provider's servers; undefined if the owner must name it. */
export const vpnPort = (vpn: Vpn): number | undefined =>
  vpn.port ?? (Number(vpn.env?.[portVariable(vpn)]) || defaultPort(vpn));

export const vpnSecrets = (vpn: Vpn): NonNullable<Vpn["secrets"]> => ({
  ...(usesWireGuard(vpn) && { WIREGUARD_PRIVATE_KEY: { config: "vpnPrivateKey" } }),
  ...vpn.secrets,
});

/** The private addresses of `egress`, which the pod reaches beside the tunnel. */
export const destinationsBesideVpn = ({
  egress,
}: Pick<AppSettings, "egress">): readonly Destination[] =>
  destinationsOf([egress ?? []].flat())
    .filter(isNetwork)
    .filter(({ host }) => privateNetworks.some(({ cidr }) => contains(cidr, host)));

/** The same without their ports. */
export const networksBesideVpn = (app: Pick<AppSettings, "egress">): readonly string[] => [
  ...new Set(destinationsBesideVpn(app).map(({ host }) => host)),
];

/** Gluetun's own servers on the loopback address. Its default for the first, 8000, is a port of many applications. */
export const vpnOwnPorts = { control: 9998, health: 9999 } as const;

/**
 * @param ports those that accept connections beside the tunnel
 * @param networks those that the pod reaches beside the tunnel
 */
export function vpnVariables(vpn: Vpn, ports: readonly number[], networks: readonly string[]) {
  // Several providers reject this variable, also with their own port.
  const namesPort = usesWireGuard(vpn) && vpnPort(vpn) !== defaultPort(vpn);
  const secrets = vpnSecrets(vpn);
  const env = {
    VPN_SERVICE_PROVIDER: vpn.provider,
    VPN_TYPE: "wireguard",
    ...(namesPort && { [portVariable(vpn)]: String(vpnPort(vpn)) }),
    ...(!usesWireGuard(vpn) && { OPENVPN_PROTOCOL: vpn.protocol ?? "udp" }),
    FIREWALL_INPUT_PORTS: [...new Set(ports)].join(","),
    FIREWALL_OUTBOUND_SUBNETS: networks.join(","),
    HTTP_CONTROL_SERVER_ADDRESS: `127.0.0.1:${vpnOwnPorts.control}`,
    VERSION_INFORMATION: "off",
    ...vpn.env,
  };
  return Object.fromEntries(Object.entries(env).filter(([name]) => !Object.hasOwn(secrets, name)));
}
