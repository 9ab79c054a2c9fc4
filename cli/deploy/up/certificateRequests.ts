import { lookup } from "node:dns/promises";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { Json } from "../../../base/json";
import type { Certificate } from "../../../base/kubernetes/kinds/certManager";
import { gatewayNamespace } from "../../../config/model/network/gatewayListeners";
import { homeHostnames } from "../../../config/model/network/appAccess";
import { homeAccessOf } from "../../../platform/homeAccess/model";
import { gatewayNames, gatewayRecord, isAddress } from "../../../config/model/cluster/hostnames";
import type { Settings } from "../../../config/sections/settings";
import type { Snapshot } from "../../health/status/snapshot";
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

const namesOf = (certificate: Certificate): readonly string[] => certificate.spec?.dnsNames ?? [];

/** The host names whose DNS record exists. An issued certificate proves that of a public name. */
export async function resolvingNames(
  settings: Settings,
  outputs: Json,
  cluster: Snapshot | undefined,
  resolve = resolveHere,
): Promise<readonly string[]> {
  const certificates: readonly Certificate[] = cluster?.in(gatewayNamespace, "certificates") ?? [];
  const issued = certificates.filter(isReady).flatMap(namesOf);
  // Those of `custom/` have only a Certificate.
  const names = new Set([...gatewayNames(settings), ...certificates.flatMap(namesOf)]);
  const leadsTo = async (name: string, targets: readonly string[]): Promise<readonly string[]> => {
    const addresses = await resolve(name.replace("*", "any"));
    const wanted =
      addresses.length > 0
        ? targets.map(async (target) => (isAddress(target) ? [target] : resolve(target)))
        : [];
    return (await Promise.all(wanted)).flat().some((address) => addresses.includes(address))
      ? [name]
      : [];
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

/** Whether the request of a certificate has failed or hangs, and another one can help. */
function isWorthRepeating(certificate: Certificate, cluster: Snapshot): boolean {
  const issuing = conditionOf(certificate, "Issuing");
  if (issuing?.status === "True")
    return cluster.secondsSince(issuing.lastTransitionTime ?? "") > pendingSeconds;
  const hasFailed = Boolean(certificate.status?.lastFailureTime);
  // Another request would only use up more of the limit.
  const isLimited = (issuing?.message ?? "").includes("rateLimited");
  return hasFailed && !isLimited;
}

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
  const certificates: readonly Certificate[] = cluster.in(gatewayNamespace, "certificates");
  const waiting = certificates
    .filter((certificate) => !isReady(certificate) && controllerOf(certificate)?.kind === "Gateway")
    .filter((certificate) => namesOf(certificate).every((name) => resolving.includes(name)))
    .filter((certificate) => isWorthRepeating(certificate, cluster));
  for (const certificate of waiting)
    await api.remove(
      `/apis/cert-manager.io/v1/namespaces/${gatewayNamespace}/certificates/${nameOf(certificate)}`,
    );
  return waiting.flatMap(namesOf);
}
