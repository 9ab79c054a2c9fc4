import { authorityOf } from "../../../config/base/kubernetes/clusterIssuer";
import { upstreamHeader } from "../../../config/base/kubernetes/upstreamHeader";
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
    fix: `compare 'dig ${name}' with 'dig +trace ${name}', which must end at ${target}; delete an older record (docs/dns.md)`,
  };
}

const isProxied = ({ isHomeOnly, test }: Observation, { gateway }: Settings): boolean =>
  gateway.proxy !== undefined && !isHomeOnly && test !== "listener";

/** For an address without TLS, or with the certificate of another server. */
function wrongServer(seen: Observation, settings: Settings): Diagnosis {
  const { address = "", entries, isHomeOnly } = seen;
  if (isProxied(seen, settings)) {
    return {
      cause:
        "the name does not lead to your reverse proxy, or the proxy has no valid certificate for it",
      fix: "check its record, and its entry in the proxy; for a private root, set NODE_EXTRA_CA_CERTS",
    };
  }
  if (entries.includes(address)) {
    return {
      cause: `${seen.visit.certificate ? "" : "a firewall closes port 443, or "}${isHomeOnly ? "the home proxy" : "the Gateway"} does not serve the name`,
      fix: `hybrid up; then kubectl --namespace ${isHomeOnly ? "home-access get pods" : "gateway describe gateway shared"}`,
    };
  }
  if (isHomeOnly || hasSite(settings, "vps")) return wrongRecord(seen, settings);
  return {
    cause: `its record is old, the router does not forward port 443 to ${entries.join(", ")}, or it has no NAT loopback`,
    fix: "docs/internet.md",
  };
}

function certificateProblem(
  seen: Observation,
  certificate: ServedCertificate,
  settings: Settings,
): Finding | undefined {
  const { name, address = "", atEntry } = seen;
  const { fault, fingerprint, description } = certificate;
  const serves = `${address} serves ${description}`;
  const isForeign = atEntry !== undefined && atEntry.fingerprint !== fingerprint;
  if (fault === undefined) {
    const mayBeProxy =
      isProxied(seen, settings) || (settings.dns.target !== undefined && !seen.isHomeOnly);
    if (mayBeProxy || seen.entries.includes(address) || atEntry?.fingerprint === fingerprint)
      return undefined;
    const { fix } = wrongRecord(seen, settings);
    return notChecked(
      name,
      `${serves}, but may not lead to this cluster`,
      `unless that is your proxy or router, ${fix}`,
    );
  }
  if (fault === "name" || isForeign || (isProxied(seen, settings) && atEntry === undefined))
    return failed(name, serves, wrongServer(seen, settings));
  if (fault === "staging" && authorityOf(settings.certificates) === "staging") return undefined;
  const cause =
    fault === "dates"
      ? "cert-manager has not renewed it, or the clock of this machine is wrong"
      : "it is of an earlier authority, or hybrid:certificates.acme lacks its root";
  return failed(name, serves, { cause, fix: `hybrid up; then ${certificates}` });
}

/** For a status of 400 to 499 that is not marked as the response of a pod. */
function unmarkedError(seen: Observation, settings: Settings): Finding {
  const { name, address = "", entries } = seen;
  const { status = 0, body = "" } = seen.visit.response ?? {};
  const got = `${address} responds with status ${status}`;
  const own = (cause: string, fix: string): Finding =>
    failed(name, `${got}, an error of the Gateway itself`, { cause, fix });
  if (status === 426) return own("a proxy uses HTTP/1.0", "in nginx, set 'proxy_http_version 1.1'");
  const cause = status === 404 ? "Envoy has not loaded its route" : "Envoy refuses the request";
  if (entries.includes(address) || (settings.gateway.proxy ?? settings.dns.target) === undefined)
    return own(cause, "hybrid status; then docs/runbooks/alerts.md#hostnamedown");
  const pass = `let the proxy pass the response header ${upstreamHeader}`;
  // The bodies of Envoy's 404 and of Cilium's 403.
  if (!["404 ", "403 Access denied"].includes(`${status} ${body.trim()}`))
    return notChecked(name, `${got}, but a proxy has answered, or hides who has`, pass);
  return own(
    `your proxy forwards to the wrong port or changes Host, or ${cause}`,
    `forward to port ${settings.gateway.proxy?.tls === false ? 80 : 443}; hybrid status. If the application sends this response, ${pass}`,
  );
}

function responseProblem(seen: Observation, settings: Settings): Finding | undefined {
  const { name, address = "" } = seen;
  const { response, error, isFromPod } = seen.visit;
  const { status = 0, location = "", body = "" } = response ?? {};
  if (error !== undefined || status >= 500) {
    const app = settings.apps.find(({ hostname }) => [hostname].flat().includes(name));
    return failed(name, `${address} does not serve it, got ${error ?? `status ${status}`}`, {
      cause: `its service has no ready pod${isProxied(seen, settings) ? ", or your proxy does not reach the Gateway" : ""}`,
      fix: `kubectl get pods ${app ? `--namespace ${app.name}` : "--all-namespaces"}`,
    });
  }
  if ([301, 308].includes(status) && URL.parse(location)?.href === `https://${name}/`) {
    return failed(name, `${address} redirects it to itself`, {
      cause: "a proxy forwards HTTPS to port 80 of the Gateway without X-Forwarded-Proto",
      fix: "docs/network.md#behind-your-reverse-proxy",
    });
  }
  if (status >= 400 && !isFromPod && !seen.isHomeOnly) return unmarkedError(seen, settings);
  return seen.isHomeOnly && status === 403 && body.includes("home network")
    ? failed(name, "the home proxy refuses this machine", {
        cause: "its requests arrive from another network",
        fix: "add that network to hybrid:sites.home.clientCidrs, and run 'hybrid up'",
      })
    : undefined;
}

function connectionVerdict(seen: Observation, settings: Settings): Finding {
  const { name, address } = seen;
  const { certificate, response, error = "", isFromPod } = seen.visit;
  if (address === undefined)
    return failed(
      name,
      `does not resolve on this machine, got ${error}`,
      wrongRecord(seen, settings),
    );
  if (certificate === undefined)
    return failed(
      name,
      `no TLS connection to ${address}:443, got ${error}`,
      wrongServer(seen, settings),
    );
  const problem =
    certificateProblem(seen, certificate, settings) ?? responseProblem(seen, settings);
  if (problem !== undefined) return problem;
  const hidden = !isFromPod && isProxied(seen, settings) ? "; your proxy hides who answered" : "";
  const served = `has ${certificate.description}${response ? `, and responds with status ${response.status}${hidden}` : "; no request was sent"}`;
  return certificate.fault === "staging"
    ? notChecked(name, served, `no client trusts it: ${useProduction}`)
    : ok(name, served);
}

/** The first thing that a visitor of a host name fails at. */
export function httpsVerdict(seen: Observation, settings: Settings): Finding {
  const { name, address, pending, isHomeOnly, isInLan } = seen;
  // A missing record also stops the challenge.
  if (pending !== undefined && (address !== undefined || isHomeOnly)) {
    return failed(name, `its certificate ${pending}`, {
      cause:
        "the order is new, or the authority does not reach port 80 of the name, or the name servers of its zone",
      fix: `wait five minutes; or correct its record, delegation or port forward, then 'hybrid up'; ${certificates}`,
    });
  }
  const finding = connectionVerdict(seen, settings);
  return finding.outcome === "problem" && isHomeOnly && !isInLan
    ? notChecked(name, `is for the LAN only: ${finding.seen}`, "run it in the LAN")
    : finding;
}
