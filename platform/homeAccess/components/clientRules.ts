import { dns, podsOf, type portRule } from "../../../config/names/networkRules";
import type { HomeAccess } from "../model";
import { resolverRule } from "./resolver";

/* Rules of network policies for the pods that use the home resolver, or that the tunnel reaches. */

/** The cluster's CoreDNS, and the home resolver for the pods that use it. */
export const dnsRules = (home: HomeAccess | undefined) =>
  home?.resolver === undefined ? [dns] : [dns, resolverRule];

/** The rules for DNS, for the names of a pattern only. */
export const dnsRulesFor = (home: HomeAccess | undefined, matchPattern: string) =>
  dnsRules(home).map((rule) => ({
    ...rule,
    toPorts: rule.toPorts.map((ports) => ({ ...ports, rules: { dns: [{ matchPattern }] } })),
  }));

/** Admits the pods that forward clients from outside the LAN, if the cluster has them. */
export const tunnelRules = (
  { tunnel }: HomeAccess,
  toPorts: readonly ReturnType<typeof portRule>[],
) =>
  tunnel === undefined || toPorts.length === 0
    ? []
    : [{ fromEndpoints: [podsOf(tunnel.namespace, tunnel.labels)], toPorts }];
