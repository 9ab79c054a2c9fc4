import { parse } from "yaml";
import { publicLines } from "../../../cli/deploy/preview/edits";
import { readEvents } from "../../../cli/deploy/preview/events";
import { previewReport } from "../../../cli/deploy/preview/report";
import { failureImpactSummary } from "../../../config/model/cluster/failureImpact";
import { gatewayName } from "../../../config/model/network/gatewayListeners";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { offerLine } from "../../../policies/engine/stackFileLine";
import { toAllow } from "../../policies/permissions";
import { exampleText } from "../../support/examples";
import { settings } from "../../support/settings";

const stack = "urn:pulumi:prod::hybrid::";
const nodeType = "hybrid:cluster:HybridCluster$hybrid:cluster:TalosNode";

const step = (op: string, types: string, name: string, more: object = {}) => ({
  resourcePreEvent: {
    metadata: { op, urn: `${stack}${types}::${name}`, type: types.split("$").at(-1), ...more },
  },
});
const finding = (
  policyName: string,
  enforcementLevel: string,
  message: string,
  more: object = {},
) => ({
  policyEvent: { policyPackName: "hybrid-cluster", policyName, enforcementLevel, message, ...more },
});
const eventsOf = (events: readonly object[]) =>
  readEvents(events.map((event) => JSON.stringify(event)).join("\n"));
const reportOf = (...events: readonly object[]): string =>
  previewReport("prod", eventsOf(events), {}, [], undefined, true);

/** An application that stays, with the steps of its objects: operation, kind, and the inputs before and after. */
const appSteps = (
  app: string,
  ...objects: readonly (readonly [string, string, object, object])[]
) => {
  const parent = `${stack}hybrid:app:App::${app}`;
  return [
    step("same", "hybrid:app:App", app, { new: { inputs: { app } } }),
    ...objects.map(([op, kind, before, after]) =>
      step(op, `hybrid:app:App$kubernetes:v1:${kind}`, `${app}-${kind}`, {
        old: { parent, inputs: before },
        new: { parent, inputs: after },
        detailedDiff: { "spec.template.spec": {} },
      }),
    ),
  ];
};

it("does not depend on the order of the engine's events", () => {
  const warning = (message: string) => ({ diagnosticEvent: { severity: "warning", message } });
  const events = ["blog", "wiki"].flatMap((app) => [
    ...appSteps(app, ["update", "Deployment", {}, {}]),
    finding(`about-${app}`, "advisory", `A rule.\n${app}: is old`),
    finding("ports", "mandatory", `A port.\n${app}: is open`),
    warning(`${app}: has no backup`),
  ]);
  expect(reportOf(...events.toReversed())).toBe(reportOf(...events));
});

it("says what the owner has changed, what becomes public and what restarts, and hides no deletion", () => {
  const stopped = { metadata: { annotations: { "hybrid.cluster/stopped": "true" } } };
  const claim = (storage: string) => ({
    metadata: { name: "data" },
    spec: { resources: { requests: { storage } } },
  });
  const published = (...names: readonly string[]) => ({
    metadata: { name: "git-public" },
    spec: { ports: names.map((name) => ({ name })) },
  });
  const events = [
    ...appSteps(
      "wiki",
      ["update", "Deployment", {}, stopped],
      ["update", "CiliumNetworkPolicy", {}, {}],
    ),
    ...appSteps("blog", ["update", "CiliumNetworkPolicy", {}, {}]),
    ...appSteps("photos", ["update", "PersistentVolumeClaim", claim("5Gi"), claim("9Gi")]),
    ...appSteps(
      "git",
      ["update", "Deployment", {}, {}],
      ["update", "Service", published("tcp-22"), published("tcp-22", "udp-53")],
      ["replace", "Secret", { metadata: { name: "keys" } }, {}],
    ),
  ];
  expect(previewReport("prod", eventsOf(events), {}, [], settings()).split("\n")).toEqual([
    "prod: the plan",
    "  ~  git     settings",
    "  ~  photos  volume data 5Gi → 9Gi",
    "  ~  wiki    stops, network rules",
    "  ~  the network rules of blog",
    "",
    "Becomes public",
    "  git: port 53/udp",
    "",
    "Restarts",
    "  git",
    "",
    "Replaced or deleted",
    "  git, replaced: Secret keys",
  ]);
});

it("lists each deployed host name as public only if the entry moves to a VPS", () => {
  const inputs = { spec: { parentRefs: [{ name: gatewayName }], hostnames: ["wiki.example.org"] } };
  const log = appSteps("wiki", ["same", "HTTPRoute", inputs, inputs])
    .map((event) => JSON.stringify(event))
    .join("\n");
  expect(publicLines(readEvents(log))).toEqual([]);
  expect(publicLines(readEvents(log, [{ movesEntry: true }]))).toEqual([
    "https://wiki.example.org",
  ]);
});

describe("the report of a preview", () => {
  it("lists the router's records for an application that only TypeScript declares", () => {
    const app = (op: string, side: string, name: string, access?: string) =>
      step(op, "hybrid:app:App", name, {
        [side]: { inputs: { access, hostnames: [`${name}.example.org`] } },
      });
    const log = [
      app("same", "new", "wiki", "home"),
      app("create", "new", "blog"),
      app("delete", "old", "gone", "home"),
    ].map((event) => JSON.stringify(event));
    const report = previewReport("prod", readEvents(log.join("\n")), {}, [], settings(), true);
    expect(report).toMatch(/in your router\n {2}wiki\.example\.org\. {2}A {2}\d/);
    expect(report).not.toMatch(/(blog|gone)\.example/);
  });

  it("groups changes by site and component", () => {
    const report = reportOf(
      step("same", nodeType, "cp-0", { new: { inputs: { site: "vps" } } }),
      step("update", `${nodeType}$hcloud:index/server:Server`, "cp-0", {
        detailedDiff: { serverType: {}, labels: {} },
      }),
      step("replace", "hybrid:dns:GaleraDns$kubernetes:batch/v1:Job", "signing"),
      step("delete", "kubernetes:core/v1:Secret", "own"),
    );
    expect(report).toMatch(/^prod: 1 to update, 1 to replace, 1 to delete, 1 unchanged\n/);
    expect(/^Resources\n((.+\n)+)/m.exec(report)?.[1]?.trimEnd().split("\n")).toEqual([
      "  DNS",
      "    +-  signing  Job",
      "  Nodes, vps",
      "    ~  cp-0  Server  serverType, labels",
      "  Resources outside of hybrid's components",
      "    -  own  Secret",
    ]);
  });

  it("names the providers, and takes them alone for no plan if the program has failed", () => {
    const provider = step("create", "pulumi:providers:hcloud", "hetzner");
    const error = { diagnosticEvent: { severity: "error", message: "a problem" } };
    expect(reportOf(provider)).toContain("\n  +  Pulumi providers\n");
    expect(reportOf(provider, error)).toBe("prod: FAILED, see below\n\nErrors\n  a problem");
  });

  it("calls the error of a guard a rejection", () => {
    const error = { diagnosticEvent: { severity: "error", message: "cannot change" } };
    const events = readEvents(JSON.stringify(error), [{ isRefusedByGuard: true }]);
    expect(previewReport("prod", events)).toMatch(/^prod: REJECTED, see below\n/);
  });

  it("counts new resources where there are many", () => {
    const secrets = ["a", "b", "c", "d"].map((name) =>
      step("create", "hybrid:secrets:Vault$kubernetes:core/v1:Secret", name),
    );
    expect(reportOf(...secrets)).toContain("  Vault: 4 new resources");
  });

  it("ends with the rejected findings, and prints each fix once", () => {
    const report = reportOf(
      finding("pinned", "advisory", "An image.\nweb: uses a branch. Fix: pin it"),
      finding("ports", "mandatory", "A port.\nport 1: is open. Fix: close it"),
      finding("ports", "mandatory", "A port.\nport 2: is open. Fix: limit it"),
      finding("ports", "mandatory", "A port.\nport 3: is open. Fix: close it"),
      {
        diagnosticEvent: { severity: "error", message: "a problem\n  fix: pulumi config set a b" },
      },
    );
    expect(report.split(/\n+/)).toEqual([
      "prod: REJECTED, see below",
      "Advice",
      "  pinned: An image.",
      "    web: uses a branch. Fix: pin it",
      "Errors",
      "  a problem",
      "    fix: pulumi config set a b",
      "Rejected by the policy pack",
      "  ports: A port.",
      "    port 1: is open.",
      "    port 3: is open.",
      "    Fix: close it",
      "    port 2: is open. Fix: limit it",
    ]);
  });

  it("names the pack and the resource of another pack's findings, and takes their text as text", () => {
    const of = (policyPackName: string, resource?: string) => ({
      policyPackName,
      resourceUrn: resource && stack + resource,
    });
    const server = `${nodeType}$hcloud:index/server:Server::cp::0`;
    const offer = toAllow("ports", { allowed: ["a"] });
    const report = reportOf(
      finding("monthly-cost-is-shown", "advisory", "Mine.\n9 EUR", of("own")),
      finding("ports", "advisory", "can't run policy 'ports'", of("own", server)),
      finding("ports", "mandatory", "A port.\nport 1: is open"),
      finding("ports", "mandatory", `A port.\nis open${offer}`, of("own", server)),
      finding(
        "ports",
        "mandatory",
        "A port.\nnone",
        of("other", "pulumi:pulumi:Stack::hybrid-prod"),
      ),
    );
    expect(report.split(/\n+/).slice(1)).toEqual([
      "Advice",
      "  monthly-cost-is-shown (pack own): Mine.",
      "    the stack: 9 EUR",
      "  ports (pack own): can't run policy 'ports'",
      "    hcloud:index/server:Server cp::0",
      "Rejected by the policy pack",
      "  ports: A port.",
      "    port 1: is open",
      "  ports (pack other): A port.",
      "    the stack: none",
      "  ports (pack own): A port.",
      "    hcloud:index/server:Server cp::0: is open",
      `      ${offer.trim()}`,
    ]);
  });

  it("ends with one policy section that has the current settings and all offered ones", () => {
    const offering = (rule: string, settings: Record<string, unknown>): string =>
      JSON.stringify(finding(rule, "mandatory", `A rule.\nFix: no.${toAllow(rule, settings)}`));
    const log = [
      offering("host", { allowed: ["a"] }),
      offering("host", { allowed: ["b"] }),
      offering("volumes", { maximum: 5 }),
      offering("volumes", { maximum: 4 }),
    ].join("\n");
    const report = previewReport("prod", readEvents(log), {
      locations: ["hil"],
      rules: { other: "disabled" },
    });
    expect(parse(report.split("replace this section of Pulumi.prod.yaml\n")[1] ?? "")).toEqual({
      "hybrid:policy": {
        locations: ["hil"],
        rules: { other: "disabled", host: { allowed: ["a", "b"] }, volumes: { maximum: 5 } },
      },
    });
  });

  it("ends with the whole section of allowances, beside the settings that they need", () => {
    const room = (count: number) => ({ count, totalGiB: 10 * count });
    const offers = [
      offerLine({ team: room(4) }, "hybrid:hetznerVolumes"),
      offerLine({ budget: { storageEuros: 5 } }),
    ];
    const log = offers.map((offer) =>
      JSON.stringify(finding("host", "mandatory", `A rule.\nFix: no.${offer}`)),
    );
    const stack = settings({ hetznerVolumes: { team: room(1), other: room(1) } });
    const report = previewReport("prod", readEvents(log.join("\n")), {}, [], stack);
    const [, sections = ""] = report.split("add or replace these sections in Pulumi.prod.yaml\n");
    expect(parse(sections)).toEqual({
      "hybrid:hetznerVolumes": { team: room(4), other: room(1) },
      "hybrid:policy": { budget: { storageEuros: 5 } },
    });
  });

  it("adds the offered exemptions to those of the stack file, and renews an expired one", () => {
    const item = (resource: string, expires: string) => ({ rule: "host", resource, expires });
    const log = ["b", "c", "c"].map((resource) => {
      const offer = offerLine({ exemptions: [item(resource, "2999-01-01")] });
      return JSON.stringify(finding("host", "mandatory", `A rule.\nFix: no.${offer}`));
    });
    const report = previewReport("prod", readEvents(log.join("\n")), {
      exemptions: [item("a", "2998-01-01"), item("b", "2020-01-01")],
    });
    expect(parse(report.split("replace this section of Pulumi.prod.yaml\n")[1] ?? "")).toEqual({
      "hybrid:policy": {
        exemptions: [item("a", "2998-01-01"), item("b", "2999-01-01"), item("c", "2999-01-01")],
      },
    });
  });

  it.each([
    ["keeps Galera", "same", "Galera and Vault LOSE"],
    ["removes Galera", "delete", "Vault LOSES"],
    ["has no Galera", undefined, "Vault LOSES"],
  ])("explains the failure impact of a stack that %s", (_, operation, services) => {
    const dns = operation === undefined ? [] : [step(operation, "hybrid:dns:GaleraDns", "dns")];
    const outputs = { survival: failureImpactSummary({ nodes: settings().nodes }) };
    const metadata = { type: "pulumi:pulumi:Stack", new: { outputs } };
    expect(
      reportOf(step("same", nodeType, "cp-0"), ...dns, { resOutputsEvent: { metadata } }),
    ).toContain(
      `  if every VPS fails:\n    cluster DOWN; ingress DOWN; ${services} quorum; home pods run, but cannot be changed\n`,
    );
  });

  it("prints a warning without rejecting the preview", () => {
    const warning = { diagnosticEvent: { severity: "warning", message: "is deprecated" } };
    expect(reportOf(step("same", nodeType, "cp-0"), warning)).toBe(
      "prod: no changes, 1 unchanged\n\nWarnings\n  is deprecated",
    );
  });

  it("is empty without events, such as when the engine does not start", () => {
    expect(previewReport("prod", readEvents(""))).toBe("");
  });
});

it.each([
  ["kind: NetworkRuleConfig", /Restarts\n +no node reboots/],
  ["machine: { env: { A: b } }", /Waits for a reboot\n +cp-0: the variable A\n.*hybrid upgrade/],
])("says what the new patch '%s' does to its node", (patch, text) => {
  const type = `${nodeType}$talos:machine/configurationApply:ConfigurationApply`;
  const change = step("update", type, "cp-0", {
    old: { inputs: { configPatches: ["machine: {}"] } },
    new: { inputs: { configPatches: [patch, "machine: {}"] } },
    detailedDiff: { "configPatches[0]": {} },
  });
  expect(reportOf(change)).toMatch(text);
});

it("prints the failure impact of the discovery service", () => {
  const outputs = { survival: failureImpactSummary(settings()) };
  const metadata = { type: "pulumi:pulumi:Stack", new: { outputs } };
  const events = eventsOf([step("same", nodeType, "cp-0"), { resOutputsEvent: { metadata } }]);
  expect(previewReport("prod", events, {}, [], settings())).toMatch(
    /if the discovery service fails.*\n.*CUT OFF if it restarts\n.*some nodes.*\n.*all tunnels can drop/,
  );
});

it.each([
  ["home", true],
  ["entry", true],
  ["hybrid", false],
  ["one-vm", false],
])("in the shape %s, says that nodes at home reconnect unencrypted: %s", (shape, isSaid) => {
  const cluster = parseSettings(exampleText(shape));
  const outputs = { survival: failureImpactSummary(cluster) };
  const metadata = { type: "pulumi:pulumi:Stack", new: { outputs } };
  const events = eventsOf([step("same", nodeType, "cp-0"), { resOutputsEvent: { metadata } }]);
  const report = previewReport("prod", events, {}, [], cluster);
  expect(report.includes("restart together reconnect unencrypted")).toBe(isSaid);
});

it("counts the allowance of an application as its change, and any other as one of the storage", () => {
  const types = "hybrid:cluster:HetznerAllowances$kubernetes:core/v1:ResourceQuota";
  const quotas = ["wiki", "team"].map((namespace) =>
    step("create", types, namespace, { new: { inputs: { metadata: { namespace } } } }),
  );
  const { changes } = eventsOf([...appSteps("wiki"), ...quotas]);
  expect(changes.map(({ subject }) => subject.name)).toEqual(["Storage", "wiki"]);
});
