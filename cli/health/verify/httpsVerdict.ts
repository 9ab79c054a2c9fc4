import { authorityOf } from "../../../config/names/clusterIssuer";
import { upstreamHeader } from "../../../platform/apps/model/upstreamHeader";
import { hasSite } from "../../../config/model/nodes/topology";
import { managedZones } from "../../../config/model/dns/managedZones";
import { isWithin } from "../../../config/sections/values/dnsNames";
import type { Settings } from "../../../config/sections/settings";
import { type Finding, ok } from "../checks/check";
import { type Diagnosis, failed, notChecked, useProduction } from "./diagnosis";
import type { Hostname } from "./hostnames";
import type { ServedCertificate, Visit } from "./visit";

/** What this machine saw of a host name at one of its addresses. */
export interface Observation extends Hostname {
  /** Undefined if the name does not resolve. */
  readonly address: string | undefined;
  readonly visit: Visit;
  /** The addresses of the Gateway, or of the home proxy. */
  readonly entries: readonly string[];
  /** What the first entry serves, if `address` is none of them. */
  readonly atEntry?: ServedCertificate | undefined;
  /** Of its certificate: `is not issued: <reason>`, or `is not renewed: <reason>`. */
  readonly pending?: string | undefined;
  /** Whether this machine has an address in the networks of the clients at home. */
  readonly isInLan: boolean;
}

const certificates = "kubectl get certificates,challenges --all-namespaces";

/** Whether the name leads straight to the Gateway, or to the home proxy. */
const isAtEntry = ({ address = "", entries }: Observation): boolean => entries.includes(address);

function wrongRecord(
  { name, entries, isHomeOnly }: Observation,
  { dns, gateway }: Settings,
): Diagnosis {
  const cause = "its record is missing or old";
  if (isHomeOnly)
    return { cause, fix: `point it to ${entries.join(", ")} in the resolver of your LAN` };
  const target = dns.target ?? (gateway.proxy ? "your proxy" : entries.join(", "));
  if (!managedZones(dns).some((zone) => isWithin(name, zone)))
    return { cause, fix: `point it to ${target} at your DNS provider` };
  return {
    cause:
      "the zone is not delegated, ExternalDNS has not written the record, or the router drops answers with a private address",
    fix: `compare 'dig ${name}' with 'dig +trace ${name}', which must end at ${target}; delete an older record (docs/applications/host-names.md#dns-and-certificates)`,
  };
}

const isProxied = ({ isHomeOnly, test }: Observation, { gateway }: Settings): boolean =>
  gateway.proxy !== undefined && !isHomeOnly && test !== "listener";

/** For an address of the Gateway or of the home proxy. */
function notServedAtEntry({ isHomeOnly, visit }: Observation): Diagnosis {
  const server = isHomeOnly ? "the home proxy" : "the Gateway";
  const notServed = `${server} does not serve the name`;
  const inspect = isHomeOnly ? "home-access get pods" : "gateway describe gateway shared";
  return {
    cause: visit.certificate ? notServed : `a firewall closes port 443, or ${notServed}`,
    fix: `hybrid up; then kubectl --namespace ${inspect}`,
  };
}

/** For an address without TLS, or with the certificate of another server. */
function wrongServer(seen: Observation, settings: Settings): Diagnosis {
  if (isProxied(seen, settings)) {
    return {
      cause:
        "the name does not lead to your reverse proxy, or the proxy has no valid certificate for it",
      fix: "check its record, and its entry in the proxy; for a private root, set NODE_EXTRA_CA_CERTS",
    };
  }
  if (isAtEntry(seen)) return notServedAtEntry(seen);
  const passesRouter = !seen.isHomeOnly && !hasSite(settings, "vps");
  if (!passesRouter) return wrongRecord(seen, settings);
  return {
    cause: `its record is old, the router does not forward port 443 to ${seen.entries.join(", ")}, or it has no NAT loopback`,
    fix: "docs/applications/host-names.md#from-the-internet",
  };
}

const servesText = ({ address = "" }: Observation, { description }: ServedCertificate): string =>
  `${address} serves ${description}`;

/** A valid certificate can be that of another server. */
function validCertificateProblem(
  seen: Observation,
  certificate: ServedCertificate,
  settings: Settings,
): Finding | undefined {
  const isOurs = isAtEntry(seen) || seen.atEntry?.fingerprint === certificate.fingerprint;
  const hasOwnTarget = settings.dns.target !== undefined && !seen.isHomeOnly;
  if (isOurs || hasOwnTarget || isProxied(seen, settings)) return undefined;
  const { fix } = wrongRecord(seen, settings);
  return notChecked(
    seen.name,
    `${servesText(seen, certificate)}, but may not lead to this cluster`,
    `unless that is your proxy or router, ${fix}`,
  );
}

/** Whether an invalid certificate is not the one that the cluster has for the name. */
function isOfAnotherServer(
  seen: Observation,
  { fault, fingerprint }: ServedCertificate,
  settings: Settings,
): boolean {
  if (fault === "name") return true;
  if (seen.atEntry === undefined) return isProxied(seen, settings);
  return seen.atEntry.fingerprint !== fingerprint;
}

function certificateProblem(
  seen: Observation,
  certificate: ServedCertificate,
  settings: Settings,
): Finding | undefined {
  const { fault } = certificate;
  if (fault === undefined) return validCertificateProblem(seen, certificate, settings);
  const serves = servesText(seen, certificate);
  if (isOfAnotherServer(seen, certificate, settings))
    return failed(seen.name, serves, wrongServer(seen, settings));
  const isIntended = fault === "staging" && authorityOf(settings.certificates) === "staging";
  if (isIntended) return undefined;
  const cause =
    fault === "dates"
      ? "cert-manager has not renewed it, or the clock of this machine is wrong"
      : "it is of an earlier authority, or hybrid:certificates.acme lacks its root";
  return failed(seen.name, serves, { cause, fix: `hybrid up; then ${certificates}` });
}

type HttpResponse = NonNullable<Visit["response"]>;

/** Whether a response has the body of Envoy's 404, or of Cilium's 403. */
function looksLikeGateway({ status, body }: HttpResponse): boolean {
  if (status === 404) return body.trim() === "";
  return status === 403 && body.trim() === "Access denied";
}

/** For a status of 400 to 499 that is not marked as the response of a pod. */
function unmarkedError(seen: Observation, response: HttpResponse, settings: Settings): Finding {
  const { name, address = "" } = seen;
  const { status } = response;
  const { gateway, dns } = settings;
  const got = `${address} responds with status ${status}`;
  const ofGateway = (cause: string, fix: string): Finding =>
    failed(name, `${got}, an error of the Gateway itself`, { cause, fix });
  if (status === 426)
    return ofGateway("a proxy uses HTTP/1.0", "in nginx, set 'proxy_http_version 1.1'");

  const cause = status === 404 ? "Envoy has not loaded its route" : "Envoy refuses the request";
  const mayHaveProxy = gateway.proxy !== undefined || dns.target !== undefined;
  if (isAtEntry(seen) || !mayHaveProxy)
    return ofGateway(cause, "hybrid status; then docs/runbooks/alerts.md#hostnamedown");

  const passHeader = `let the proxy pass the response header ${upstreamHeader}`;
  if (!looksLikeGateway(response))
    return notChecked(name, `${got}, but a proxy has answered, or hides who has`, passHeader);
  const port = gateway.proxy?.tls === false ? 80 : 443;
  return ofGateway(
    `your proxy forwards to the wrong port or changes Host, or ${cause}`,
    `forward to port ${port}; hybrid status. If the application sends this response, ${passHeader}`,
  );
}

/** @param got the error of the request, or a status of 500 or more */
function serviceFailure(seen: Observation, got: string, settings: Settings): Finding {
  const { name, address = "" } = seen;
  const app = settings.apps.find(({ hostname }) => [hostname].flat().includes(name));
  const orProxy = isProxied(seen, settings) ? ", or your proxy does not reach the Gateway" : "";
  const scope = app ? `--namespace ${app.name}` : "--all-namespaces";
  return failed(name, `${address} does not serve it, got ${got}`, {
    cause: `its service has no ready pod${orProxy}`,
    fix: `kubectl get pods ${scope}`,
  });
}

function redirectsToItself(name: string, { status, location }: HttpResponse): boolean {
  const isPermanent = status === 301 || status === 308;
  return isPermanent && URL.parse(location)?.href === `https://${name}/`;
}

/** The home proxy sends this response to a client outside of `clientCidrs`. */
const isRefusalOfHomeProxy = ({ status, body }: HttpResponse): boolean =>
  status === 403 && body.includes("home network");

function responseProblem(seen: Observation, settings: Settings): Finding | undefined {
  const { name, address = "", isHomeOnly } = seen;
  const { response, error, isFromPod } = seen.visit;
  if (error !== undefined) return serviceFailure(seen, error, settings);
  if (response === undefined) return undefined;
  if (response.status >= 500) return serviceFailure(seen, `status ${response.status}`, settings);
  if (redirectsToItself(name, response)) {
    return failed(name, `${address} redirects it to itself`, {
      cause: "a proxy forwards HTTPS to port 80 of the Gateway without X-Forwarded-Proto",
      fix: "docs/operate/network.md#behind-your-reverse-proxy",
    });
  }
  if (isHomeOnly && isRefusalOfHomeProxy(response)) {
    return failed(name, "the home proxy refuses this machine", {
      cause: "its requests arrive from another network",
      fix: "add that network to hybrid:sites.home.clientCidrs, and run 'hybrid up'",
    });
  }
  const isUnmarkedError = response.status >= 400 && !isFromPod && !isHomeOnly;
  return isUnmarkedError ? unmarkedError(seen, response, settings) : undefined;
}

/** For a visit without a problem. */
function servedVerdict(
  seen: Observation,
  certificate: ServedCertificate,
  settings: Settings,
): Finding {
  const { response, isFromPod } = seen.visit;
  const hidden = !isFromPod && isProxied(seen, settings) ? "; your proxy hides who answered" : "";
  const served = response
    ? `has ${certificate.description}, and responds with status ${response.status}${hidden}`
    : `has ${certificate.description}; no request was sent`;
  if (certificate.fault === "staging")
    return notChecked(seen.name, served, `no client trusts it: ${useProduction}`);
  return ok(seen.name, served);
}

function connectionVerdict(seen: Observation, settings: Settings): Finding {
  const { name, address } = seen;
  const { certificate, error = "" } = seen.visit;
  if (address === undefined) {
    const text = `does not resolve on this machine, got ${error}`;
    return failed(name, text, wrongRecord(seen, settings));
  }
  if (certificate === undefined) {
    const text = `no TLS connection to ${address}:443, got ${error}`;
    return failed(name, text, wrongServer(seen, settings));
  }
  return (
    certificateProblem(seen, certificate, settings) ??
    responseProblem(seen, settings) ??
    servedVerdict(seen, certificate, settings)
  );
}

/** The first thing that a visitor of a host name fails at. */
export function httpsVerdict(seen: Observation, settings: Settings): Finding {
  const { name, address, pending, isHomeOnly, isInLan } = seen;
  // A missing public record also stops the challenge, so it is reported first.
  const lacksPublicRecord = address === undefined && !isHomeOnly;
  if (pending !== undefined && !lacksPublicRecord) {
    return failed(name, `its certificate ${pending}`, {
      cause:
        "the order is new, or the authority does not reach port 80 of the name, or the name servers of its zone",
      fix: `wait five minutes; or correct its record, delegation or port forward, then 'hybrid up'; ${certificates}`,
    });
  }
  const finding = connectionVerdict(seen, settings);
  const isOutOfReach = isHomeOnly && !isInLan;
  if (finding.outcome === "problem" && isOutOfReach)
    return notChecked(name, `is for the LAN only: ${finding.seen}`, "run it in the LAN");
  return finding;
}
