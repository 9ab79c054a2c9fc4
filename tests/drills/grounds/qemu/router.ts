import { run } from "../daemons/command";

export const network = "10.53.0";
export const routerAddress = `${network}.1`;
export const tapDevice = "lan";

/** The only lease of the router. */
export const lease = { mac: "02:00:00:00:53:01", address: `${network}.10` } as const;

/** Creates the LAN of a VM in the drill's namespace, with DHCP and DNS. @param dns options of dnsmasq */
export async function openRouter(dns: readonly string[]): Promise<void> {
  const lines = [
    `tuntap add ${tapDevice} mode tap`,
    `address add ${routerAddress}/24 dev ${tapDevice}`,
    `link set ${tapDevice} up`,
  ];
  await run("ip", ["-batch", "-"], `${lines.join("\n")}\n`);
  await run("dnsmasq", [
    ..."--conf-file=/dev/null --log-facility=/run/dns.log --user=root --group= --no-hosts".split(
      " ",
    ),
    ...dns,
    "--leasefile-ro",
    `--dhcp-range=${network}.0,static`,
    `--dhcp-host=${lease.mac},${lease.address}`,
  ]);
}
