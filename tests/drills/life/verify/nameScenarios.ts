import { appendFileSync, readFileSync, truncateSync } from "node:fs";
import type { CheckResult } from "../../../../cli/health/checks/runChecks";
import type { JsonObject } from "../../../../base/json";
import { gatewayName, gatewayNamespace } from "../../../../config/model/network/gatewayListeners";
import { referenceTo } from "../../../../lab/kubernetes/apiObject";
import { certManagerDefinitions } from "../../../../lab/kubernetes/definitions/certManager";
import { drillAddress } from "../../grounds/realNode/network";
import { domain, startDns, vps0, vps1 } from "./dnsServers";
import { type Call, type Context, expectReport, homeNode, only, threeNodes } from "./owner";
import { dropping, nodeOf, scenario } from "./scenario";
import { createGateway } from "./standIns";
import { accessLog, startWebServer } from "./webServer";

const named = (label: string): string => `${label}.${domain}`;
/** Pods resolve these. */
export const loginHosts = ["login", "plain", "staging"].map(named);

const passed = (findings: readonly CheckResult[]): readonly string[] =>
  findings.filter(({ outcome }) => outcome === "ok").map(({ subject }) => subject);

const withZones = (zones: readonly string[], nodes = ["vps-0", "vps-1"]): JsonObject => ({
  "hybrid:nodes": threeNodes,
  "hybrid:dns": {
    zones: zones.map((name) => ({ name })),
    nameServers: nodes.map((node, index) => ({ host: named(`ns${index + 1}`), node })),
  },
});

const onEach = (check: string, nodes: readonly string[], pattern: RegExp) =>
  Object.fromEntries(nodes.map((node) => [`problem ${check} ${node}`, pattern]));

export const nameServers = scenario(
  "names: name servers",
  "PowerDNS: healthy, silent to other nodes, without TCP, without the zone",
  async (context) => {
    await startDns(context);
    const call = { args: only("nameservers"), changes: withZones([domain]) };
    const all = ["vps-0", "home-0", "vps-1"];
    context.check("passed", passed(await expectReport(context, call, 0, {})), all);
    const server = nodeOf(context, "vps-1");
    await context.step("its answers reach the internet and its own pods, but no other node", () =>
      dropping(server, { output: `oifname eth0 ip daddr != ${drillAddress} th sport 53` }, () =>
        expectReport(
          context,
          call,
          1,
          onEach("nameservers", ["vps-0", "home-0"], /^ns2.* by UDP or TCP.*Service is missing/),
        ),
      ),
    );
    await context.step("no TCP", () =>
      dropping(server, { input: "tcp dport 53" }, () =>
        expectReport(context, { ...call, args: only("nameservers", "delegation") }, 1, {
          ...onEach("nameservers", all, /^ns2.* pods by TCP/),
          [`problem delegation ${domain}`]: /^ns2.* does not answer this machine.*publishedPorts/,
        }),
      ),
    );
    await context.step("no zone", () =>
      expectReport(
        context,
        { ...call, changes: withZones(["unserved.org"]) },
        1,
        onEach("nameservers", all, /does not serve unserved.org, got REFUSED.*hybrid\sup/),
        2,
      ),
    );
  },
);

export const delegation = scenario(
  "names: delegation",
  "PowerDNS and Unbound: healthy, none, a former name server, a former DS record, wrong glue",
  async (context) => {
    await startDns(context);
    const args = only("delegation");
    const changes = withZones([domain, "new.org", "half.org", "signed.org", "unserved.org"]);
    const findings = await expectReport(context, { args, changes }, 1, {
      "problem delegation new.org": /^org delegates it to no name server.*registrar/,
      "problem delegation half.org": /^org delegates it to ns.former.org, ns1/,
      "problem delegation signed.org": /got ESERVFAIL.*DS record/,
      "problem delegation unserved.org": /does not serve it, got REFUSED/,
    });
    context.check("passed", passed(findings), [domain]);
    await expectReport(context, { args, changes: withZones([domain], ["vps-1", "vps-0"]) }, 1, {
      [`problem delegation ${domain}`]: new RegExp(
        `glue record of ns1.* must be ${vps1}, got ${vps0}`,
      ),
    });
  },
);

const app = (name: string, more: JsonObject = {}): JsonObject => ({
  name,
  image: "ghcr.io/me/app:1.0",
  site: "home",
  port: 8080,
  hostname: named(name),
  ...more,
});

const privateRoot = ({ stage }: Context): JsonObject => ({
  "hybrid:certificates": { acme: { ca: stage.authority.certificatePem } },
});
const letsEncrypt = (environment: string): JsonObject => ({
  "hybrid:certificates": { acme: null, environment },
});

/** Replaces the routes by one for these labels. */
async function route({ stage }: Context, labels: readonly string[]): Promise<void> {
  const metadata = { name: "apps", namespace: gatewayNamespace };
  const spec = { parentRefs: [{ name: gatewayName }], hostnames: labels.map(named) };
  await stage.client.apply(
    { apiVersion: "gateway.networking.k8s.io/v1", kind: "HTTPRoute", metadata, spec },
    { manager: "drill" },
  );
}

async function orderCertificate({ stage }: Context, name: string, message: string): Promise<void> {
  const certificate = {
    apiVersion: "cert-manager.io/v1",
    kind: "Certificate",
    metadata: { name, namespace: gatewayNamespace },
    spec: { dnsNames: [name], secretName: name, issuerRef: { name: "private-acme" } },
  };
  await stage.apply(certManagerDefinitions);
  await stage.client.awaitKind(certificate.apiVersion, certificate.kind);
  await stage.client.apply(certificate, { manager: "drill" });
  const conditions = [{ type: "Ready", status: "False", message }];
  await stage.client.patch(referenceTo(certificate), { status: { conditions } }, "status");
}

export const https = scenario(
  "names: https",
  "nginx: a private root, a wildcard, the LAN, a sleeping application, staging, a proxy, and their faults",
  async (context) => {
    await startDns(context);
    await startWebServer(context);
    await createGateway(context);
    const call = (apps: readonly JsonObject[], more: JsonObject = {}): Call => ({
      args: only("https"),
      changes: { ...withZones([domain]), ...privateRoot(context), "hybrid:apps": apps, ...more },
    });
    await context.step("healthy", async () => {
      truncateSync(accessLog);
      await route(context, ["www", "asleep", "flux"]);
      const apps = [
        app("www"),
        app("asleep", { scaleToZero: true }),
        app("lan", { access: "home" }),
      ];
      const more = { "hybrid:gateway": { hostnames: [named("*")] }, "hybrid:serverless": {} };
      const findings = await expectReport(context, call(apps, more), 0, {});
      context.check("passed", passed(findings), ["*", "asleep", "flux", "lan", "www"].map(named));
      const requests = readFileSync(accessLog, "utf8").trim().split("\n").sort();
      context.check("requests, one for each address", requests, ["lan", "www", "www"].map(named));
    });
    await context.step("a fault for each name", async () => {
      const labels = ["down", "loop", "moved", "pending", "staging", "unlisted", "untrusted"];
      await route(context, [...labels, "a.b"]);
      await orderCertificate(
        context,
        named("pending"),
        "Issuing certificate as Secret does not exist",
      );
      const apps = [
        ...[...labels, "new"].map((name) => app(name)),
        app("deep", { hostname: named("a.b") }),
      ];
      await expectReport(context, call(apps), 1, {
        [`problem https a.b.${domain}`]: /serves a certificate for \*.example.org/,
        [`problem https down.${domain}`]: /got status 503.*--namespace down/,
        [`problem https loop.${domain}`]: /redirects it to itself/,
        [`unknown https moved.${domain}`]: /may not lead to this cluster/,
        [`problem https new.${domain}`]: /has no route/,
        [`problem https pending.${domain}`]: /is not issued: Issuing certificate/,
        [`problem https staging.${domain}`]: /a staging certificate.*earlier authority/,
        [`problem https unlisted.${domain}`]: /does not resolve.*ExternalDNS/,
        [`problem https untrusted.${domain}`]: /untrusted certificate of Former/,
      });
    });
    await context.step("staging", () =>
      expectReport(context, call([app("staging")], letsEncrypt("staging")), 3, {
        [`unknown https staging.${domain}`]: /status 200.*environment to production/,
      }),
    );
    await route(context, ["www", "moved"]);
    await context.step("port 443 of one VPS is closed", () =>
      dropping(nodeOf(context, "vps-1"), { input: "tcp dport 443" }, () =>
        expectReport(context, call([app("www")]), 1, {
          [`problem https www.${domain}`]: new RegExp(`to ${vps1}:443, got timeout.*firewall`),
        }),
      ),
    );
    await context.step("a proxy terminates TLS", async () => {
      const atHome = {
        "hybrid:sites": { vps: null },
        "hybrid:nodes": [
          { ...homeNode("home-0", 0), role: "controlplane", workloads: true, localPathGiB: 20 },
        ],
        "hybrid:dns": {},
        "hybrid:gateway": { proxy: { hops: 1, tls: false } },
      };
      const findings = await expectReport(context, call([app("moved")], atHome), 0, {});
      context.check("passed", passed(findings), [named("moved")]);
      await expectReport(
        context,
        call([app("moved")], { ...atHome, ...letsEncrypt("staging") }),
        1,
        {
          [`problem https moved.${domain}`]: /untrusted certificate.*your reverse proxy/,
        },
      );
    });
  },
);

export const login = scenario(
  "names: login",
  "nginx: healthy, no name for the API server, no connection, a missing client, http as the issuer, staging",
  async (context) => {
    await startWebServer(context);
    const call = (label: string, more: JsonObject = {}): Call => ({
      args: only("login"),
      changes: { ...privateRoot(context), "hybrid:login": { hostname: named(label) }, ...more },
    });
    await context.step(
      "the control plane's host lacks the name, home the route, and Authentik a client",
      () =>
        dropping(
          nodeOf(context, "home-0"),
          { prerouting: `ip daddr ${drillAddress} tcp dport 443` },
          () =>
            expectReport(
              context,
              call("login", { "hybrid:apps": [app("new", { login: "proxy" })] }),
              1,
              {
                "problem login host of vps-0": /bad address/,
                "problem login home-0": /^no TLS connection.*NAT loopback/,
                "problem login client app-new": /got status 404.*lacks the client app-new/,
              },
            ),
        ),
    );
    appendFileSync(
      `${nodeOf(context, "vps-0").directory}/etc/hosts`,
      `${drillAddress} ${named("login")}\n`,
    );
    const findings = await context.step("healthy", () =>
      expectReport(context, call("login"), 0, {}),
    );
    context.check("passed", passed(findings), ["vps-0", "host of vps-0", "home-0", "client vault"]);
    const nodes = ["vps-0", "home-0"];
    await context.step("a wrong X-Forwarded-Proto", () =>
      expectReport(
        context,
        call("plain"),
        1,
        onEach("login", nodes, /got http:.*X-Forwarded-Proto/),
      ),
    );
    await context.step("staging", () =>
      expectReport(
        context,
        call("staging", letsEncrypt("staging")),
        1,
        onEach("login", nodes, /a staging certificate.*production/),
      ),
    );
  },
);
