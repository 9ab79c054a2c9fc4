import { parseStackFile } from "../../../platform/stackFile/stackText";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { completeNames, completeText, exampleInput } from "../../support/examples";
import type { Sections } from "../../support/featureExamples";
import { merged } from "../../support/settings";

const resultOf = (example: string, changes: object): ReturnType<typeof validate> =>
  validate(merged(exampleInput(example), changes) as Sections, features);

/** The warnings of a valid stack file, one on each line. */
function warningsOf(example: string, changes: object): string {
  const { problems, warnings } = resultOf(example, changes);
  expect(problems).toEqual([]);
  return warnings.map(({ path, message, fix }) => `${path}: ${message}. ${fix}`).join("\n");
}

type Case = readonly [condition: string, example: string, changes: object, expected: RegExp];
const none = /^$/;
const provider = { name: "cloudflare", zones: ["example.org"] };
const wiki = { name: "wiki", image: "wiki:1.0.0", site: "vps" };
const authority = (host: string): object => ({
  certificates: { acme: { directory: `https://${host}/directory` } },
});

it.each(completeNames)("the complete example %s has no problem and no warning", (name) => {
  const sections = parseStackFile(completeText(name), features).sections;
  expect(validate(sections, features)).toMatchObject({ problems: [], warnings: [] });
});

it.each<Case>([
  [
    "a node's address with HTTP-01",
    "one-vm",
    {},
    /192\.168\.1\.10 .*no certificate.* www\.example\.org.*ports 80 and 443.*DNS-01/,
  ],
  ["the announced address", "home", {}, /point to 10\.0\.3\.19 .*no certificate/],
  [
    "several nodes",
    "home",
    { gateway: { address: undefined } },
    /10\.0\.3\.16, .*set hybrid:gateway\.address and/,
  ],
  [
    "a private target with HTTP-01",
    "one-vm",
    { dns: { target: "192.168.1.10" } },
    /no certificate/,
  ],
  ["a name of the LAN", "one-vm", { dns: { target: "nas.fritz.box" } }, /no certificate/],
  [
    "a node's address with DNS-01",
    "one-vm",
    { dns: { provider } },
    /reaches www.*LAN only, set hybrid:dns\.target to 192\.168\.1\.10$/,
  ],
  ["a private target with DNS-01", "one-vm", { dns: { provider, target: "192.168.1.10" } }, none],
  [
    "a feature's name outside the zone",
    "home",
    { dns: { provider, target: "10.0.3.19" }, monitoring: { hostname: "g.example.net" } },
    /HTTP-01 for g\.example\.net \(/,
  ],
  ["a public address", "one-vm", { dns: { target: "203.0.113.7" } }, none],
  ["dynamic DNS", "one-vm", { dns: { target: "myhome.dyn.example.net" } }, none],
  [
    "CGNAT",
    "one-vm",
    { dns: { provider, target: "100.72.13.9" } },
    /carrier-grade NAT.*add a VPS.*public IPv4/,
  ],
  ["DS-Lite", "one-vm", { dns: { target: "192.0.0.2" } }, /carrier-grade NAT.*no certificate/],
  [
    "a VPN in the range of CGNAT",
    "one-vm",
    {
      dns: { provider, target: "100.72.13.9" },
      sites: { home: { clientCidrs: ["100.64.0.0/10"] } },
    },
    none,
  ],
  ["a private authority", "one-vm", authority("ca.example.org"), none],
  [
    "Let's Encrypt by its directory",
    "one-vm",
    authority("acme-v02.api.letsencrypt.org"),
    /no certificate/,
  ],
  [
    "a proxy with the certificates",
    "home",
    { gateway: { proxy: { tls: false, address: "10.0.3.2" } } },
    none,
  ],
  [
    "a private proxy with HTTP-01",
    "home",
    { gateway: { proxy: { address: "10.0.3.2" } } },
    /no certificate/,
  ],
  [
    "only names for the LAN",
    "home",
    {
      dns: { provider },
      gateway: { hostnames: [] },
      apps: [{ ...wiki, site: "home", access: "home", port: 8080, hostname: "wiki.example.org" }],
    },
    none,
  ],
  [
    "a private target beside a VPS",
    "entry",
    { dns: { provider, target: "10.0.3.19" } },
    /no visitor.*config rm/,
  ],
])("the target of host names: %s", (_, example, changes, expected) => {
  expect(warningsOf(example, changes)).toMatch(expected);
});

const smtp = { host: "smtp.example.net", port: 465, from: "me@example.org" };
const login = {
  hostname: "login.example.org",
  secondFactor: "admins",
  people: [{ username: "me", email: "me@example.org", groups: ["admins"] }],
};
const apps = [{ ...wiki, smtp: true }];
const withEnv = (env: object): object => ({ apps: [{ ...wiki, env }] });

it.each<Case>([
  [
    "Authentik on a VPS",
    "hybrid",
    { smtp, login },
    /^smtp\.port: .*465.*Authentik.*ask Hetzner.* 587$/,
  ],
  ["Authentik at home", "entry", { smtp, login }, none],
  [
    "the watcher on a VPS",
    "entry",
    { smtp, monitoring: { alerts: { email: smtp.from } } },
    /mail of Alertmanager/,
  ],
  ["no alerts by mail", "entry", { smtp, monitoring: {} }, none],
  ["port 25", "hybrid", { smtp: { ...smtp, port: 25 }, apps }, /got 25.*wiki/],
  ["implicit TLS", "hybrid", { smtp: { ...smtp, security: "tls" }, apps }, /587 && .*starttls$/],
  ["port 587", "hybrid", { smtp: { ...smtp, port: 587 }, apps }, none],
  [
    "an application at home",
    "hybrid",
    { smtp, apps: [{ ...wiki, smtp: true, site: "home" }] },
    none,
  ],
  [
    "a ready-made application",
    "vps",
    { smtp, apps: [{ use: "vaultwarden", hostname: "v.example.org" }] },
    /^smtp\.port: .*vaultwarden.*$/,
  ],
  ["a relay in the cluster", "hybrid", { smtp: { ...smtp, host: "mail.mail.svc" }, apps }, none],
  [
    "a relay in the LAN",
    "hybrid",
    { smtp: { ...smtp, host: "192.168.7.7" }, apps },
    /^smtp\.host: .*wiki runs on a VPS.*$/,
  ],
  [
    "own variables",
    "hybrid",
    withEnv({ MAIL_HOST: smtp.host, MAIL_PORT: 465 }),
    /^apps\[0]\.env\.MAIL_PORT: .*465/,
  ],
  ["a host with its port", "hybrid", withEnv({ SMTP_ADDR: `${smtp.host}:25` }), /got 25/],
  [
    "a URL, which is not shown",
    "hybrid",
    withEnv({ DSN: "smtps://me:hunter2@smtp.example.net" }),
    /^(?!.*hunter2).*got 465/,
  ],
  [
    "a port that it listens on",
    "hybrid",
    withEnv({ SMTP_HOST: "0.0.0.0", SMTP_PORT: 25, MAIL_MAX_MB: 25 }),
    none,
  ],
])("mail: %s", (_, example, changes, expected) => {
  expect(warningsOf(example, changes)).toMatch(expected);
});

describe("a server in a private network", () => {
  const endpoint = "https://192.168.7.7";
  const bucket = { bucket: "backups", endpoint };
  const volumes = { "/data": 10 };
  const clientsAt = (site: string): Readonly<Record<string, object>> => ({
    "cluster.discoveryEndpoint": { cluster: { discoveryEndpoint: endpoint } },
    "vault.snapshots.endpoint": { vault: { snapshots: bucket } },
    "postgres.backup.endpoint": { postgres: { backup: bucket }, login },
    "appBackups.endpoint": { appBackups: bucket, apps: [{ ...wiki, site, volumes, user: 1_000 }] },
    "gitops.url": { gitops: { url: `${endpoint}/me/cluster.git` } },
    "telemetry.endpoint": { telemetry: { endpoint, site } },
    "tenants[0].gitlab": {
      tenants: [{ name: "alice", memoryGiB: 1, site, gitlab: `${endpoint}/alice` }],
    },
  });

  it.each(Object.keys(clientsAt("vps")))(
    "at %s gets a warning only for a client on a VPS",
    (path) => {
      const warning = `${path}: expected a server that the VPS reach`;
      expect(warningsOf("hybrid", clientsAt("vps")[path] ?? {})).toContain(warning);
      expect(warningsOf("home", clientsAt("home")[path] ?? {})).not.toContain(warning);
    },
  );
});

const option = "gateway-api-service-externaltrafficpolicy";
const name = `CILIUM_${option.toUpperCase().replaceAll("-", "_")}`;

it.each<readonly [string, (value: string) => object]>([
  [
    "gatewayAPI.externalTrafficPolicy",
    (value) => ({ gatewayAPI: { externalTrafficPolicy: value } }),
  ],
  [`extraConfig.${option}`, (value) => ({ extraConfig: { [option]: value } })],
  ["operator.extraArgs", (value) => ({ operator: { extraArgs: [`--${option}=${value}`] } })],
  ["operator.extraArgs", (value) => ({ operator: { extraArgs: [`--${option}`, value] } })],
  ["operator.extraEnv", (value) => ({ operator: { extraEnv: [{ name, value }] } })],
])("rejects the traffic policy Local in %s only beside gateway.address", (key, valuesOf) => {
  const pathsOf = (example: string, policy: string): readonly string[] =>
    resultOf(example, { helmValues: { cilium: valuesOf(policy) } }).problems.map(
      ({ path }) => path,
    );
  expect(pathsOf("home", "Local")).toEqual([`helmValues.cilium.${key}`]);
  expect([...pathsOf("home", "Cluster"), ...pathsOf("one-vm", "Local")]).toEqual([]);
});
