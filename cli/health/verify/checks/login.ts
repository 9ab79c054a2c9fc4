import { rootCertificates } from "node:tls";
import { receivedBy } from "../../../../platform/plans/requests";
import { textAt, tryParseJson } from "../../../../base/json";
import type { Settings } from "../../../../config/sections/settings";
import { clientsOf } from "../../../../platform/features/login/clients";
import { kubectlClient } from "../../../../platform/features/login/kubernetes";
import { type Login, namespace } from "../../../../platform/features/login/requests";
import type { LoginSettings } from "../../../../platform/features/login/schema";
import { printable } from "../../../base/terminal/printable";
import { type Finding, ok } from "../../checks/check";
import type { ClusterCheck, VerifyContext } from "../check";
import { type Diagnosis, failed, useProduction } from "../diagnosis";
import { inBatches } from "../inBatches";
import { withoutPods } from "../probes";
import { type ServedCertificate, type Visit, visit } from "../visit";

/** It includes the start of kubectl. */
const timeoutSeconds = 30;

/** The login as each of its clients sees it. */
export function loginsOf(settings: Settings): readonly Login[] {
  const { features = [] } = settings;
  const section = features.find(({ key }) => key === "login");
  if (section === undefined) return [];
  const received = receivedBy("login", settings);
  return clientsOf(section.own as LoginSettings, settings, received).map(({ login }) => login);
}

const issuerIn = (body: string): string => textAt(tryParseJson(body), "issuer");

const unreachable = ({ isOwn }: Login): Diagnosis =>
  isOwn
    ? {
        cause:
          "the name has no record or certificate yet, or leads pods to a router without NAT loopback",
        fix: "hybrid verify --only https; if it passes, run 'hybrid up', behind a reverse proxy with hybrid:gateway.proxy.address",
      }
    : {
        cause:
          "the provider is down, or this node does not resolve or reach it; a VPS does not reach the LAN",
        fix: "give the provider a name and an address that all nodes reach, in hybrid:login.provider.issuer",
      };

function rejected(login: Login, { fault }: ServedCertificate): Diagnosis {
  if (fault === "name") return unreachable(login);
  if (!login.isOwn) {
    return {
      cause:
        "the provider's certificate has expired, lacks its intermediate, or has a private root",
      fix: "renew it with its full chain, or set its root in hybrid:login.provider.ca",
    };
  }
  return fault === "staging"
    ? { cause: "clients reject staging certificates", fix: useProduction }
    : {
        cause: "it has expired, or is not of the authority in hybrid:certificates",
        fix: "hybrid verify --only https",
      };
}

function noDocument({ isOwn, clientId }: Login, isUnknownPath: boolean): Diagnosis {
  if (!isOwn) {
    return {
      cause: `the provider is down, has another issuer, or lacks the client ${clientId}`,
      fix: "docs/features/login.md#another-provider",
    };
  }
  return isUnknownPath
    ? {
        cause: `Authentik lacks the client ${clientId}`,
        fix: "hybrid up; if it changes nothing, docs/features/login.md#changes-in-the-web-interface",
      }
    : {
        cause: "Authentik is not ready, or the Gateway or a proxy responds in its place",
        fix: `hybrid verify --only https; kubectl --namespace ${namespace} get pods`,
      };
}

/** Judges the request for a discovery document as an OIDC client does. */
export function discoveryVerdict(
  subject: string,
  login: Login,
  { certificate, response, error = "", isFromPod = false }: Visit,
): Finding {
  const { host } = new URL(login.issuer);
  if (certificate === undefined)
    return failed(subject, `no TLS connection to ${host}, got ${error}`, unreachable(login));
  if (certificate.fault !== undefined)
    return failed(subject, `${host} has ${certificate.description}`, rejected(login, certificate));
  const { status = 0, body = "" } = response ?? {};
  const issuer = status === 200 ? issuerIn(body) : "";
  if (issuer === "") {
    const seen = `${login.discovery} is no discovery document, got ${error || `status ${status}`}`;
    return failed(subject, seen, noDocument(login, status === 404 && isFromPod));
  }
  if (issuer === login.issuer)
    return ok(subject, `${host} serves the discovery document with the right issuer`);
  return failed(
    subject,
    `the issuer must be ${login.issuer}, got ${printable(issuer)}`,
    login.isOwn || issuer.startsWith("http:")
      ? {
          cause: "a proxy changes the Host header, or X-Forwarded-Proto does not arrive as https",
          fix: `correct both headers in the proxy${login.isOwn ? ", and hybrid:gateway.proxy.hops" : ""}`,
        }
      : {
          cause: "clients compare the issuer exactly, also its final slash",
          fix: "write the provider's value in hybrid:login.provider.issuer, and run 'hybrid up'",
        },
  );
}

/** The pod resolves the name and connects. TLS ends on this machine, because BusyBox verifies no certificate. */
async function discover(
  { sandbox, interruption }: VerifyContext,
  subject: string,
  pod: string,
  login: Login,
): Promise<Finding> {
  const url = new URL(login.discovery);
  // The clients lack the roots that only this machine has.
  const roots = login.roots === undefined ? rootCertificates : [login.roots];
  const connection = sandbox.connect(pod, url.hostname, url.port || "443");
  const visited = await visit(connection, url, {
    roots,
    sendsRequest: true,
    timeoutSeconds,
    interruption,
  });
  return discoveryVerdict(subject, login, visited);
}

export const login: ClusterCheck = {
  title: "fetching the login's discovery document",
  lacking: (settings) =>
    loginsOf(settings).length > 0
      ? undefined
      : ["login", "the stack has no client of hybrid:login"],
  run: async (context) => {
    const logins = loginsOf(context.settings);
    const [first] = logins;
    if (first === undefined) return [];
    const ofApiServers = logins.find(({ clientId }) => clientId === kubectlClient);
    const probes = await context.probes();
    let workingPod: string | undefined;
    const ofNodes = await inBatches(probes.running, async ({ node, pod, hostPod }) => {
      const finding = await discover(context, node.name, pod, first);
      if (finding.outcome !== "ok") return [finding];
      workingPod = pod;
      if (ofApiServers === undefined || node.role !== "controlplane") return [finding];
      // An API server has the network and the resolver of its node.
      return [finding, await discover(context, `host of ${node.name}`, hostPod, ofApiServers)];
    });
    // Authentik has an issuer for each client.
    const ofClients = await inBatches(
      logins.filter(({ issuer }) => issuer !== first.issuer),
      async (client) =>
        workingPod === undefined
          ? []
          : discover(context, `client ${client.clientId}`, workingPod, client),
    );
    return [...ofNodes, ...ofClients, ...withoutPods(probes)];
  },
};
