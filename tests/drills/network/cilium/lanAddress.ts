import { appsIn } from "../../../../platform/apps/model/resolved";
import type { Context } from "../../grounds/cilium/deployment";
import type { Flow } from "../../grounds/cilium/flow";
import { lanOf } from "../../grounds/cilium/world";
import { nft, router } from "../../grounds/daemons/mesh/network";

/** At this port of the router, a visitor gets the router's own address. */
const rewrittenPort = 18000;

/** The router forwards the port of the application with an address in the LAN, as by a mistake. @returns who then reaches it */
export async function lanAddressFlows({ stage }: Context): Promise<readonly Flow[]> {
  const [app] = appsIn(stage.example.settings).filter(({ lanUrl }) => lanUrl !== undefined);
  if (app?.lanUrl === undefined) return [];
  const { hostname: node, host, port: text } = new URL(app.lanUrl);
  const port = Number(text);
  await nft(
    router.name,
    `table ip mistake {
      chain translate {
        type nat hook prerouting priority dstnat;
        iifname eth0 tcp dport { ${port}, ${rewrittenPort} } dnat to ${host}
      }
      chain rewrite {
        type nat hook postrouting priority srcnat;
        meta l4proto tcp ct original proto-dst ${rewrittenPort} masquerade
      }
    }`,
  );
  const answers = new RegExp(`^200 ${app.name}/${app.name} ${lanOf(stage.example).gateway}:`);
  return [
    {
      kind: `the LAN reaches ${app.lanUrl}, with its own address`,
      from: "lan",
      to: node,
      port,
      url: `${app.lanUrl}/`,
      expected: answers,
    },
    {
      kind: "the internet does not, although the router forwards the port",
      from: "visitor",
      to: router.address,
      port,
      expected: /^timeout$/,
    },
    {
      kind: "that forward works: a visitor with the router's address is a client",
      from: "visitor",
      to: router.address,
      port: rewrittenPort,
      url: `http://${router.address}:${rewrittenPort}/`,
      expected: answers,
    },
    {
      kind: "another pod does not",
      from: /^cert-manager\/cert-manager$/,
      to: node,
      port,
      expected: /^(timeout|closed)$/,
    },
  ];
}
