import { featureHostnames, listenerHostnames } from "../../model/network/gatewayListeners";
import {
  homeCertificateNames,
  homeHostnames,
  publicHostnames,
} from "../../model/network/appAccess";
import { isAddress } from "../../model/cluster/hostnames";
import { recordTargets } from "../../model/dns/recordTargets";
import { zoneProblems } from "../../model/dns/plan";
import type { Check } from "../common/check";
import { listedApps } from "../common/readApps";

/** Rejects invalid records, and records that conflict with each other or with those of the program. */
export const dnsRecords: Check = (settings) => {
  const { dns = {}, gateway, inference, features = [] } = settings;
  const hostnames = (gateway?.hostnames ?? []).flatMap((hostname) => hostname ?? []);
  const apps = listedApps(settings).map(({ app }) => app);
  const routes = [
    ...(inference?.hostname === undefined ? [] : [inference.hostname]),
    ...publicHostnames(apps),
    ...featureHostnames(settings).map(({ hostname }) => hostname),
  ];
  return zoneProblems(dns, {
    hostnames: [...hostnames, ...routes],
    routes,
    proxied: inference?.hostname === undefined ? [] : [inference.hostname],
    certificates: [
      ...listenerHostnames({ gateway: { hostnames }, dns, apps, features }),
      ...homeCertificateNames(dns, homeHostnames(apps)),
    ],
    hasOwnAuthority: settings.certificates?.acme !== undefined,
    hasCnames: dns.target !== undefined && !isAddress(dns.target),
    addresses: recordTargets(settings).map((target) =>
      isAddress(target ?? "") ? target : undefined,
    ),
  });
};
