import { lookup } from "node:dns/promises";
import { isReady } from "../../../components/kubernetes/readiness";
import { type Json, textAt } from "../../../config/base/json";
import { gatewayNamespace } from "../../../config/model/network/gatewayListeners";
import { homeAccessOf, homeHostnames } from "../../../config/model/network/homeAccess";
import { gatewayNames, gatewayRecord, isAddress } from "../../../config/model/cluster/hostnames";
import type { Settings } from "../../../config/sections/settings";
import type { Snapshot } from "../../health/status/snapshot";
import { textsAt } from "../../health/verify/hostnames";
import type { Cluster } from "../../stack/cluster/cluster";
import { conditionOf, controllerOf, nameOf } from "../../stack/cluster/objects";
import { deployedAddresses } from "../preview/records";

/** The IPv4 addresses of a name, as this machine sees them. */
export type Resolve = (name: string) => Promise<readonly string[]>;

/** No resolver is asked for a name of the examples. */
const reserved = /(^|\.)(example\.(com|net|org)|example|invalid|test)$/;

const resolveHere: Resolve = async (name) =>
  reserved.test(name)
    ? []
    : (await lookup(name, { all: true, family: 4 }).catch(() => [])).map(({ address }) => address);

const namesOf = (certificate: Json): readonly string[] => textsAt(certificate, "spec", "dnsNames");

/** The host names whose DNS record exists. An issued certificate proves that of a public name. */
export async function resolvingNames(
  settings: Settings,
  outputs: Json,
  cluster: Snapshot | undefined,
  resolve = resolveHere,
): Promise<readonly string[]> {
  const certificates = cluster?.in(gatewayNamespace, "certificates") ?? [];
  const issued = certificates.filter(isReady).flatMap(namesOf);
  // Those of `custom/` have only a Certificate.
  const names = new Set([...gatewayNames(settings), ...certificates.flatMap(namesOf)]);
  const leadsTo = async (name: string, targets: readonly string[]): Promise<readonly string[]> => {
    const addresses = await resolve(name.replace("*", "any"));
    const wanted =
      addresses.length > 0
        ? targets.map(async (one) => (isAddress(one) ? [one] : resolve(one)))
        : [];
    return (await Promise.all(wanted)).flat().some((one) => addresses.includes(one)) ? [name] : [];
  };
  const { values } = gatewayRecord(settings, deployedAddresses(outputs));
  const found = await Promise.all([
    ...[...names].map(async (name) => (issued.includes(name) ? [name] : leadsTo(name, values))),
    ...homeHostnames(settings.apps).map((name) =>
      leadsTo(name, homeAccessOf(settings)?.addresses ?? []),
    ),
  ]);
  return found.flat();
}

/** A request that is younger may still succeed. */
const pendingSeconds = 300;

/**
 * After a failure, cert-manager waits for an hour or longer. It creates a deleted Certificate again from the Gateway,
 * and an issued one stays in its Secret.
 *
 * @returns the host names whose certificate is requested again
 */
export async function repeatRequests(
  api: Pick<Cluster, "remove">,
  cluster: Snapshot,
  resolving: readonly string[],
): Promise<readonly string[]> {
  const waiting = cluster
    .in(gatewayNamespace, "certificates")
    .filter((one) => !isReady(one) && textAt(controllerOf(one), "kind") === "Gateway")
    .filter((one) => namesOf(one).every((name) => resolving.includes(name)))
    .filter((one) => {
      const issuing = conditionOf(one, "Issuing");
      if (textAt(issuing, "status") === "True")
        return cluster.secondsSince(textAt(issuing, "lastTransitionTime")) > pendingSeconds;
      // Another request would only use up more of the limit.
      const isLimited = textAt(issuing, "message").includes("rateLimited");
      return textAt(one, "status", "lastFailureTime") !== "" && !isLimited;
    });
  for (const one of waiting)
    await api.remove(
      `/apis/cert-manager.io/v1/namespaces/${gatewayNamespace}/certificates/${nameOf(one)}`,
    );
  return waiting.flatMap(namesOf);
}
