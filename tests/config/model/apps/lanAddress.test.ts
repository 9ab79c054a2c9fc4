import { parse } from "yaml";
import { hybridStack } from "../../../../api";
import { appsInState } from "../../../../platform/apps/components/deployedApps";
import { lanPortsFor } from "../../../../platform/apps/model/lanAddress";
import { appsIn } from "../../../../platform/apps/model/resolved";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { dataWarnings } from "../../../../platform/apps/deployed/changes";
import { mainContainerOf } from "../../../../platform/apps/model/containers";
import { storedSecretKeys } from "../../../../platform/apps/model/storedSecrets";
import { variablesOf } from "../../../../platform/apps/model/variables";
import { factsOf } from "../../../../platform/apps/model/readyMadeSettings";
import { validate } from "../../../../platform/settings/validate";
import { valueAt } from "../../../../base/values";
import { features } from "../../../../platform/features";
import { stackFileYaml } from "../../../../simulation/engine/dummyStack";
import { packViolations } from "../../../features/packViolations";
import { CiliumPolicies } from "../../../support/ciliumPolicies";
import { exampleInput } from "../../../support/examples";
import { recordStack } from "../../../support/featureExamples";
import { entries, login, policy, sharedStorage } from "../../../support/readyMade";
import { renderStack } from "../../../support/renderStack";

/* The address `http://<node>:<port>` of an application. */

const oneVm = exampleInput("one-vm");
const [vm] = oneVm["nodes"] as readonly object[];
const node = "192.168.1.10";
const withoutDomain = { ...oneVm, gateway: {}, nodes: [{ ...vm, memoryMiB: 65_536 }] };
const withDomain = {
  gateway: { address: "192.168.1.80" },
  dns: { provider: { name: "cloudflare", zones: ["example.org"] } },
};

const stackOf = (apps: readonly object[], more: object = {}) => ({
  ...withoutDomain,
  apps,
  ...more,
});

const problemsOf = (apps: readonly object[], more: object = {}): readonly string[] =>
  validate(stackOf(apps, more), features).problems.map(
    ({ path, message, fix }) => `${path}: ${message}. Fix: ${fix}`,
  );

function appOf(app: object, more: object = {}) {
  const { settings, problems } = validate(stackOf([app], more), features);
  expect(problems).toEqual([]);
  const [resolved] = appsIn(settings ?? {});
  if (resolved === undefined) throw new Error("no application");
  return resolved;
}

function inLan(use: string, publish?: number) {
  const entry = new Map(entries).get(use);
  const port = Number(entry?.settings(factsOf({ use }, {}))["port"]);
  const ports = publish === undefined ? lanPortsFor(port) : [{ port, publish }];
  return { use, access: "home", ports, ...entry?.example };
}

/** The variables of the main container, as Kubernetes expands them. */
function variables(own: object, more: object = {}): Readonly<Record<string, string>> {
  const app = appOf(own, more);
  const values: Record<string, string> = {};
  for (const one of variablesOf(app, mainContainerOf(app))) {
    if ("value" in one)
      values[one.name] = one.value.replaceAll(
        /\$\((\w+)\)/g,
        (all, name: string) => values[name] ?? all,
      );
  }
  return values;
}

const jellyfin = inLan("jellyfin");
const notes = { name: "notes", image: "ghcr.io/me/notes:1.9.0", port: 80, access: "home" };
const one = (text: string): readonly unknown[] => [expect.stringContaining(text)];

it("gives an address only to an application that publishes its HTTP port", () => {
  expect(appOf(jellyfin).lanUrl).toBe(`http://${node}:8096`);
  expect(appOf({ use: "jellyfin", access: "home" }).lanUrl).toBeUndefined();
  const udp = { ...jellyfin, ports: [{ port: 8096, protocol: "udp", publish: true }] };
  expect(appOf(udp).lanUrl).toBeUndefined();
  // Its deployed pods keep their variables.
  const { port: _, ...own } = { ...notes, ports: [{ port: 3001, publish: true }] };
  expect(variables({ ...own, env: { URL: "$(HYBRID_URL)" } })["URL"]).toBe("http://notes.notes");
});

it("writes the address on port 80 as a browser writes its origin", () => {
  expect(appOf(inLan("jellyfin", 80), withDomain).lanUrl).toBe(`http://${node}`);
});

it("warns of a deployed address only if it changes", () => {
  const resource = (types: string, outputs: JsonObject) => ({
    [`hybrid:app:App${types}::jellyfin`]: { outputs },
  });
  const deployed = appsInState({
    ...resource("", { urls: [`http://${node}:8096`] }),
    ...resource("$kubernetes:core/v1:Namespace", { metadata: { name: "jellyfin" } }),
    ...resource("$kubernetes:core/v1:PersistentVolumeClaim", {
      metadata: { name: "config", namespace: "jellyfin" },
    }),
  });
  expect(dataWarnings(deployed, [appOf(jellyfin)])).toEqual([]);
  expect(dataWarnings(deployed, [appOf(inLan("jellyfin", 8097))])).toEqual(
    one(`no longer served at http://${node}:8096.`),
  );
});

const { access: _access, ...published } = jellyfin;
const named = { ...withDomain, login };

it.each<[string, readonly object[], object, string]>([
  [
    "without access: home",
    [published],
    {},
    "admits clients from the internet. Fix: in the stack file, add 'access: home'",
  ],
  [
    "on a VPS",
    [published],
    {
      ...exampleInput("one-vps"),
      nodes: [
        { name: "vps-0", site: "vps", role: "controlplane", serverType: "cx43", localPathGiB: 20 },
      ],
    },
    "on a VPS, requests would cross the internet",
  ],
  [
    "behind the login",
    [{ ...jellyfin, hostname: "a.example.org", login: "proxy" }],
    named,
    "would bypass the proxy of the login",
  ],
  [
    "behind the login of its entry",
    [{ ...inLan("syncthing"), hostname: "a.example.org" }],
    named,
    "would bypass the proxy of the login",
  ],
  [
    "behind a login with groups",
    [
      {
        ...notes,
        ports: lanPortsFor(80),
        hostname: "a.example.org",
        login: { mode: "proxy", groups: ["family"] },
      },
    ],
    named,
    "would bypass the proxy of the login",
  ],
  [
    "on the port of the Gateway",
    [inLan("jellyfin", 80)],
    {},
    "got 80/tcp, which belongs to the Gateway",
  ],
  [
    "on the port of the home proxy",
    [inLan("jellyfin", 443)],
    withDomain,
    "which belongs to the home proxy",
  ],
  ["on a port of the node", [inLan("jellyfin", 6443)], {}, "which belongs to the Kubernetes API"],
  ["on a port that browsers block", [inLan("jellyfin", 22)], {}, "got 22, which they block"],
  [
    "on the port of another application",
    [jellyfin, inLan("paperless", 8096)],
    {},
    "which belongs to hybrid:apps[0]",
  ],
  [
    "twice",
    [{ ...jellyfin, ports: [...jellyfin.ports, { port: 8096, publish: 8097 }] }],
    {},
    "expected each port once",
  ],
  [
    "within a range",
    [{ ...jellyfin, ports: [{ port: 8095, to: 8097, publish: true }] }],
    {},
    "which the application has for HTTP",
  ],
])("refuses the HTTP port %s", (_, apps, more, text) => {
  expect(problemsOf(apps, more)).toEqual(one(text));
});

it("blocks the ports that fetch blocks", async () => {
  for (const port of [1, 81, 995, 6000, 8123, 10080]) {
    // The dispatcher gets no request for a bad port, and sends none.
    const dispatch = (): never => {
      throw new Error("allowed");
    };
    const { cause } = (await fetch(`http://127.0.0.1:${port}`, {
      dispatcher: { dispatch },
    } as object).catch((error: unknown) => error)) as { cause: Error };
    expect([port, problemsOf([inLan("jellyfin", port)]).length > 0]).toEqual([
      port,
      cause.message === "bad port",
    ]);
  }
});

it("needs the node if several run applications", () => {
  const home = { ...exampleInput("home"), gateway: { address: "10.0.3.19" } };
  expect(problemsOf([jellyfin], home)).toEqual(one("apps[0].node: is missing"));
  expect(appOf({ ...jellyfin, node: "home-1" }, home).lanUrl).toBe("http://10.0.3.17:8096");
});

describe("an owner without a domain", () => {
  /** The entry with the keys that a fix quotes. */
  function fixed(written: Readonly<Record<string, unknown>>, problem = "") {
    const { hostname: _, ...app } = written;
    const keys = [...problem.matchAll(/'((?:access|ports): [^']*)'(?= and '| at )/g)];
    return { ...app, ...(parse(keys.map(([, text]) => text).join("\n")) as object) };
  }

  it.each([
    { use: "jellyfin", access: "home", hostname: "jellyfin.lan" },
    { use: "jellyfin", hostname: "jellyfin.lan" },
    { use: "nextcloud" },
  ])("gets one problem for %j, whose fix gives an address", (app) => {
    const [problem, ...others] = problemsOf([app]);
    expect(others).toEqual([]);
    expect(appOf(fixed(app, problem)).lanUrl).toMatch(/^http:\/\/192\.168\.1\.10:80\d\d$/);
  });

  it("is offered no address for an application that needs HTTPS", () => {
    expect(problemsOf([{ use: "vaultwarden", hostname: "passwords.lan" }]).join()).not.toContain(
      "LAN",
    );
  });

  it("is told that a port of Compose opens to the LAN, and the fix passes", () => {
    const [problem = ""] = problemsOf([{ ...jellyfin, ports: ["8096:8096"] }]);
    expect(problem).toMatch(/opens the port 8096 to the LAN$/);
    const ports = [JSON.parse(/\{.*\}/.exec(problem)?.[0] ?? "") as object];
    expect(appOf({ ...jellyfin, ports }).lanUrl).toBe(`http://${node}:8096`);
  });

  it("can use a private name if a proxy has the certificates", () => {
    const app = { use: "jellyfin", hostname: "jellyfin.lan" };
    expect(problemsOf([app], { gateway: { proxy: { tls: false } } })).toEqual([]);
    expect(problemsOf([app], { gateway: { proxy: { tls: true } } })).toEqual(
      one("no certificates below .lan"),
    );
  });
});

describe("the ready-made applications", () => {
  const never = ["element", "gitlab", "inventree", "registry", "synapse", "vaultwarden"];
  const oneUrl = [
    "gitea",
    "guacamole",
    "litellm",
    "mediamanager",
    "nextcloud",
    "nut",
    "open-webui",
  ];
  const working = entries.map(([use]) => use).filter((use) => !never.includes(use));
  const hostname = "app.example.org";

  it.each(never)("%s is refused with its reason", (use) => {
    const problems = problemsOf([inLan(use)]);
    expect(problems.join()).toMatch(
      /apps\[0\]\.ports: .* needs (HTTPS|a lasting host name|a host name)/,
    );
    expect(problems.join()).not.toContain("apps[0].hostname");
  });

  it.each(working)("%s has its address, and keeps its data with a later host name", (use) => {
    const { ports: _, ...later } = { ...inLan(use), hostname };
    const before = appOf(inLan(use), { sharedStorage });
    const after = appOf(later, { sharedStorage, ...withDomain });
    expect(before.lanUrl).toMatch(/^http:\/\/192\.168\.1\.10:\d+$/);
    for (const key of ["site", "volumes", "shared", "secrets", "database", "user"])
      expect([key, valueAt(after, key)]).toEqual([key, valueAt(before, key)]);
    const values = Object.values(variables(inLan(use), { sharedStorage })).join(" ");
    expect(values).not.toMatch(new RegExp(`${use}\\.${use}|undefined|https://192`));
    const both = problemsOf([{ ...inLan(use), hostname }], { sharedStorage, ...withDomain });
    expect(both).toEqual(oneUrl.includes(use) ? one("once it has a host name") : []);
  });

  const url = `http://${node}:8081`;
  const pods = "10.244.0.0/16";
  it.each<[string, Readonly<Record<string, string | undefined>>]>([
    [
      "gitea",
      {
        GITEA__server__ROOT_URL: `${url}/`,
        GITEA__server__DOMAIN: node,
        GITEA__security__REVERSE_PROXY_TRUSTED_PROXIES: pods,
      },
    ],
    ["guacamole", { REMOTE_IP_VALVE_ENABLED: undefined }],
    ["immich", { IMMICH_TRUSTED_PROXIES: pods }],
    ["litellm", { PROXY_BASE_URL: url, FORWARDED_ALLOW_IPS: pods }],
    ["mediamanager", { MEDIAMANAGER_MISC__FRONTEND_URL: url }],
    [
      "nextcloud",
      {
        TRUSTED_HOSTNAMES: node,
        OVERWRITEPROTOCOL: "http",
        OVERWRITECLIURL: url,
        TRUSTED_PROXIES: pods,
      },
    ],
    [
      "open-webui",
      {
        WEBUI_URL: "",
        CORS_ALLOW_ORIGIN: url,
        WEBUI_SESSION_COOKIE_SECURE: undefined,
        FORWARDED_ALLOW_IPS: pods,
      },
    ],
    ["paperless", { PAPERLESS_URL: url, PAPERLESS_ALLAUTH_TRUSTED_PROXY_COUNT: "0" }],
    ["radarr", { RADARR__AUTH__METHOD: "Forms", RADARR__AUTH__REQUIRED: "Enabled" }],
    ["searxng", { SEARXNG_BASE_URL: `${url}/` }],
  ])("%s knows its address, and trusts no header of the LAN", (use, expected) => {
    const all = variables(inLan(use, 8081), { sharedStorage, login });
    expect(Object.fromEntries(Object.keys(expected).map((name) => [name, all[name]]))).toEqual(
      expected,
    );
  });

  it("keep their other ports", () => {
    expect(appOf(inLan("syncthing")).ports).toEqual([
      { port: 8384, publish: true },
      { port: 22000, protocol: "tcp", publish: true },
      { port: 22000, protocol: "udp", publish: true },
    ]);
    expect(appOf(inLan("prowlarr")).ports).toEqual([{ port: 9696, publish: true }]);
  });

  it("pass the policy pack together", async () => {
    const apps = working.map((use, index) => inLan(use, 8200 + index));
    const sections = stackOf(apps, { sharedStorage, policy });
    const { settings } = validate(sections, features);
    const keys = storedSecretKeys({ apps: settings?.apps ?? [] });
    const stored = Object.fromEntries(keys.map((key) => [`apps:${key}`, `stored as ${key}`]));
    const { requests } = await recordStack(sections, features, undefined, stored);
    expect(await packViolations(sections, requests)).toEqual([]);
  });
});

it("opens the port on the node to the LAN alone, and keeps the claims with a later host name", async () => {
  const own = { ...notes, user: 1_000, volumes: { "/data": 1 } };
  const objectsOf = async (app: object, more: object = {}): Promise<readonly JsonObject[]> => {
    const sections = Object.entries(stackOf([app], more)).map(
      ([key, value]) => [`hybrid:${key}`, value] as const,
    );
    const rendered = await renderStack(
      stackFileYaml({ config: Object.fromEntries(sections) }),
      hybridStack,
    );
    return rendered
      .map(({ inputs }) => inputs)
      .filter((each) => textAt(each, "metadata", "namespace") === "notes");
  };
  const ofKind = (all: readonly JsonObject[], kind: string) =>
    all.filter((each) => each["kind"] === kind);
  const objects = await objectsOf({ ...own, ports: [{ port: 80, publish: 8080 }] });
  const services = ofKind(objects, "Service");
  expect(services.map((each) => objectsAt(each, "spec", "ports").map(({ port }) => port))).toEqual([
    [80],
    [8080],
  ]);
  expect(services[1]?.["spec"]).toMatchObject({
    externalIPs: [node],
    externalTrafficPolicy: "Local",
  });
  const pod = { namespace: "notes", labels: {} };
  const clients = ["192.168.1.77", "192.168.2.77", "198.51.100.7"].map((address) => ({
    entity: "world" as const,
    address,
  }));
  const policies = new CiliumPolicies(objects);
  expect(
    [...clients, { entity: "ingress" as const }, { namespace: "other", labels: {} }].map((client) =>
      policies.connects(client, pod, 80),
    ),
  ).toEqual([true, false, false, false, false]);

  const later = await objectsOf(
    { ...own, access: "public", hostname: "notes.example.org" },
    { dns: { target: "home.example.net" } },
  );
  expect(ofKind(objects, "PersistentVolumeClaim")).toHaveLength(1);
  expect(ofKind(later, "PersistentVolumeClaim")).toEqual(ofKind(objects, "PersistentVolumeClaim"));
  expect(ofKind(later, "Service").map((each) => textAt(each, "metadata", "name"))).toEqual([
    "notes",
  ]);
});
