import { lookup } from "node:dns/promises";
import { connect } from "node:net";
import { networkInterfaces } from "node:os";
import { rootCertificates } from "node:tls";
import { isReady } from "../../../../components/shared/kubernetes/readiness";
import type { Certificate, Challenge } from "../../../../base/kubernetes/kinds/certManager";
import { privateRoots } from "../../../../config/model/network/trustedRoots";
import { contains } from "../../../../base/cidr";
import {
  gatewayName,
  gatewayNamespace,
  terminatesTls,
} from "../../../../config/model/network/gatewayListeners";
import { homeNamespace } from "../../../../config/model/network/appAccess";
import { homeAccessOf } from "../../../../platform/homeAccess/model";
import { topologyOf } from "../../../../config/model/nodes/topology";
import { printable } from "../../../base/terminal/printable";
import { namespaceOf } from "../../../stack/cluster/objects";
import type { Finding } from "../../checks/check";
import { certificateOf, isRenewalLate, issuanceMessage } from "../certificates";
import type { ClusterCheck, VerifyContext } from "../check";
import { codeOf, failed, notChecked } from "../diagnosis";
import { type Hostname, hostnamesOf } from "../hostnames";
import { httpsVerdict, type Observation } from "../httpsVerdict";
import { inBatches } from "../inBatches";
import { nodeAddresses } from "../nodeAddresses";
import { type Visit, visit } from "../visit";

const gatewayApi = "/apis/gateway.networking.k8s.io/v1";
const timeoutSeconds = 15;

/** Why the certificate of a name is not issued or not renewed. Undefined if it is, or has no order. */
export function pendingReason(
  { name, isHomeOnly }: Omit<Hostname, "test">,
  certificates: readonly Certificate[],
  challenges: readonly Challenge[],
): string | undefined {
  const namespace = isHomeOnly ? homeNamespace : gatewayNamespace;
  const own = certificates.filter((candidate) => namespaceOf(candidate) === namespace);
  const certificate = certificateOf(name, own);
  if (certificate === undefined) return undefined;
  const isLate = isRenewalLate(certificate, (time) => (Date.now() - Date.parse(time)) / 1_000);
  if (isReady(certificate) && !isLate) return undefined;
  const message = printable(issuanceMessage(certificate, challenges));
  return `${isReady(certificate) ? "is not renewed" : "is not issued"}: ${message}`;
}

async function observe(
  { settings, interruption }: VerifyContext,
  known: Omit<Observation, "address" | "visit">,
): Promise<readonly Observation[]> {
  const { name, test, entries, isHomeOnly } = known;
  const url = new URL(`https://${name.replace("*", "hybrid-verify")}/`);
  const own = privateRoots(settings.certificates);
  const roots = own === undefined ? undefined : [own, ...rootCertificates];
  const visitAt = (address: string, sendsRequest: boolean): Promise<Visit> =>
    visit(connect(443, address), url, { roots, sendsRequest, timeoutSeconds, interruption });
  let addresses = entries;
  try {
    if (test !== "listener")
      addresses = (await lookup(name, { all: true, family: 4 }))
        .map(({ address }) => address)
        .sort();
  } catch (error) {
    return [{ ...known, address: undefined, visit: { error: codeOf(error) } }];
  }
  const [entry] = isHomeOnly || terminatesTls(settings.gateway) ? entries : [];
  return Promise.all(
    addresses.map(async (address) => {
      const [visited, direct] = await Promise.all([
        visitAt(address, test === "request"),
        entry === undefined || entries.includes(address) ? undefined : visitAt(entry, false),
      ]);
      return { ...known, address, visit: visited, atEntry: direct?.certificate };
    }),
  );
}

const worstOf = (findings: readonly Finding[]): Finding | undefined =>
  ["problem", "unknown", "ok"].flatMap((worst) =>
    findings.filter(({ outcome }) => outcome === worst),
  )[0];

/** From this machine, as a visitor: pods at home get the cluster's own answers, and do not pass the router. */
export const https: ClusterCheck = {
  title: "visiting each host name",
  run: async (context) => {
    const { sandbox, settings } = context;
    const [gateway, routes, certificates, challenges, addresses] = await Promise.all([
      sandbox.get(`${gatewayApi}/namespaces/${gatewayNamespace}/gateways/${gatewayName}`),
      sandbox.list(`${gatewayApi}/httproutes`),
      sandbox.list("/apis/cert-manager.io/v1/certificates"),
      sandbox.list("/apis/acme.cert-manager.io/v1/challenges"),
      nodeAddresses(sandbox),
    ]);
    const { entry } = topologyOf(settings);
    const ofGateway =
      entry.address === undefined
        ? entry.nodes.flatMap(({ name }) => addresses.get(name) ?? [])
        : [entry.address];
    const { clientCidrs = [], addresses: ofHomeProxy = [] } = homeAccessOf(settings) ?? {};
    const isInLan = Object.values(networkInterfaces())
      .flatMap((own = []) => own)
      .some(({ address }) => clientCidrs.some((cidr) => contains(cidr, address)));
    return inBatches(hostnamesOf(settings, gateway, routes), async (hostname) => {
      const { name, test, isHomeOnly } = hostname;
      if (test === "undeployed")
        return failed(name, "has no route", { cause: "it is not deployed yet", fix: "hybrid up" });
      const observations = await observe(context, {
        ...hostname,
        entries: isHomeOnly ? ofHomeProxy : ofGateway,
        pending: pendingReason(hostname, certificates, challenges),
        isInLan,
      });
      return (
        worstOf(observations.map((observation) => httpsVerdict(observation, settings))) ??
        notChecked(name, "no node of the Gateway has joined", "hybrid up")
      );
    });
  },
};
