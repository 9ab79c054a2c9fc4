import { writeFileSync } from "node:fs";
import { run } from "../../grounds/daemons/command";
import type { Image } from "../../grounds/realNode/images";
import { nodeAddress } from "../../grounds/realNode/network";
import type { Context } from "./owner";
import { startPod } from "./standIns";

/* A small DNS: PowerDNS as the registry of `org` and as both name servers, and Unbound as the owner's resolver. */

export const dnsImage: Image = {
  name: "lab.hybrid.cluster/dns:1",
  debian: ["pdns-server", "pdns-backend-bind", "unbound"],
};

export const domain = "example.org";
export const [vps0, home0, vps1] = [nodeAddress(0), nodeAddress(1), nodeAddress(2)];
/** A web server that is no node. */
export const otherServer = "127.0.0.2";

const delegated = (zone: string): string =>
  `${zone}. NS ns1.${domain}.\n${zone}. NS ns2.${domain}.`;
const soa = `$TTL 1\n@ SOA ns1.${domain}. ops.${domain}. 1 60 60 600 1`;
const addresses = `ns1.${domain}. A ${vps0}\nns2.${domain}. A ${vps1}`;

const registry = {
  org: `${soa}
@ NS registry.org.
registry A ${home0}
${[domain, "signed.org", "unserved.org"].map(delegated).join("\n")}
${addresses}
half NS ns1.${domain}.
half NS ns.former.org.`,
};

const zones = {
  ...Object.fromEntries(
    ["signed.org", "half.org", "new.org"].map((zone) => [zone, `${soa}\n${delegated(zone)}`]),
  ),
  [domain]: `${soa}
${delegated(domain)}
${addresses}
* A ${vps0}
* A ${vps1}
lan A ${home0}
moved A ${otherServer}
unlisted TXT none`,
};

/** The key of `signed.org` stands for a DS record that the former DNS provider has left. */
const unbound = `server:
  interface: 0.0.0.0
  access-control: 0.0.0.0/0 allow
  do-ip6: no
  username: ""
  use-syslog: no
  trust-anchor: "signed.org. DS 1 13 2 ${"ab".repeat(32)}"
stub-zone:
  name: org
  stub-addr: ${home0}`;

function powerDns(
  context: Context,
  [nodeName, address]: readonly [string, string],
  served: Readonly<Record<string, string>>,
): Promise<string> {
  const list = Object.keys(served).map(
    (zone) => `zone "${zone}" { type native; file "/tmp/${zone}"; };`,
  );
  return startPod(context, `pdns-${nodeName}`, {
    image: dnsImage,
    // On 127.0.0.1, it would become the resolver of its node.
    script: `pdns_server --no-config --launch=bind --bind-config=/tmp/zones --socket-dir=/tmp --local-address=${address} --security-poll-suffix=`,
    files: { ...served, zones: list.join("\n") },
    port: 53,
    spec: { nodeName, hostNetwork: true },
  });
}

async function start(context: Context): Promise<void> {
  await powerDns(context, ["home-0", home0], registry);
  for (const node of Object.entries({ "vps-0": vps0, "vps-1": vps1 }))
    await powerDns(context, node, zones);
  const resolver = await startPod(context, "unbound", {
    image: dnsImage,
    script: "unbound -d -c /tmp/unbound",
    files: { unbound },
    port: 53,
    spec: { nodeName: "vps-0" },
  });
  // In the drill's mount namespace. /etc/resolv.conf can be a link into /run, which is empty here.
  writeFileSync("/run/resolver", `nameserver ${resolver}\n`);
  const mount =
    'file=$(readlink -m /etc/resolv.conf); case $file in /run/*) install -D /dev/null "$file";; esac; mount --bind /run/resolver "$file"';
  await run("sh", ["-c", mount]);
}

let started: Promise<void> | undefined;
export const startDns = (context: Context): Promise<void> => (started ??= start(context));
