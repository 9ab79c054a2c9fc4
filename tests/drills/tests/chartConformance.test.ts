import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import { type InstalledChart, charts } from "../../../catalog";
import { size, vpsWorkload } from "../../../catalog/chart";
import { releaseValues } from "../../../catalog/values";
import type { Feature } from "../../../platform/plans/feature";
import type { JsonObject } from "../../../base/json";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { stackFileYaml } from "../../../simulation/engine/dummyStack";
import { checkCharts } from "../conformance/charts/check";
import { compareDefinition, compareObjects } from "../conformance/charts/objects";
import { exitCodeOf, reportOf } from "../conformance/charts/report";
import { select } from "../conformance/charts/selection";
import { chartFolder } from "../conformance/charts/sources";
import { exampleStacks } from "../conformance/charts/stacks";
import { helm } from "../conformance/charts/helm";
import type { ApiObject } from "../../../lab/kubernetes/apiObject";
import { definitions } from "../../../lab/kubernetes/definitions/schema";

const work = mkdtempSync(path.join(tmpdir(), "hybrid-charts-"));
const newDirectory = (): string => mkdtempSync(path.join(work, "a b-"));

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: {{ .Values.replicas }}
  template:
    metadata:
      labels: {app.kubernetes.io/name: web, app.kubernetes.io/instance: {{ .Release.Name }} }
    spec:
      nodeSelector: {{ toJson .Values.nodeSelector }}
      containers:
        - name: web
          image: example.org/web:{{ .Values.image.tag }}
          ports: [{containerPort: 8080}]
          resources: {{ toJson .Values.resources }}
`;

const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pages.example.org}
spec:
  group: example.org
  scope: Namespaced
  names: {kind: Page, plural: pages}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties: {size: {type: integer}}
              x-kubernetes-validations: [{rule: self.size < 10, message: too large}]
`;

/** Writes the chart below a new folder, and returns that folder. */
function folderWith(changes: Readonly<Record<string, string>> = {}): string {
  const folder = newDirectory();
  const files = {
    "Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
    "values.yaml": "replicas: 1\nimage: {tag: 1.0.0}\n",
    "templates/web.yaml": deployment,
    ...changes,
  };
  for (const [name, text] of Object.entries(files)) {
    const file = path.join(folder, "deploy", "chart", name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  return folder;
}

const repository = newDirectory();
const server = createServer((request, response) => {
  try {
    response.end(readFileSync(path.join(repository, path.basename(request.url ?? ""))));
  } catch {
    response.writeHead(404).end();
  }
});
const url = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  await helm(["package", path.join(folderWith(), "deploy", "chart")], { cwd: repository });
  await helm(["repo", "index", repository], {});
  writeFileSync(path.join(repository, "pages-1.0.0.yaml"), definition);
});
afterAll(() => {
  server.close();
  rmSync(work, { recursive: true, force: true });
});

const entry = (): InstalledChart => ({
  name: "web",
  source: "1.0.0, a test",
  nextVersion: { needs: "Nothing." },
  release: "web",
  namespace: "web",
  chart: "web",
  repository: url(),
  version: "1.0.0",
  timeoutSeconds: 60,
  atomic: true,
  images: ["image"],
  workloads: [
    vpsWorkload("web", "", {
      size: size(10, 32, 64),
      ports: [8080],
      replicas: { path: "replicas", default: 1, count: 2 },
    }),
  ],
});

interface Case {
  readonly folder?: string;
  readonly chart?: Partial<InstalledChart>;
  readonly values?: JsonObject;
  readonly objects?: readonly ApiObject[];
}

async function check({ folder, chart, values, objects = [] }: Case) {
  const all = releaseValues(entry(), { nodeSelector: { site: "vps" }, ...values }) as JsonObject;
  const releases = [{ name: "web", namespace: "web", values: all }];
  const results = await checkCharts({
    charts: [{ ...entry(), ...chart }],
    folder: folder === undefined ? undefined : chartFolder(folder),
    isEverything: true,
    directory: newDirectory(),
    signal: new AbortController().signal,
    declared: () => Promise.resolve({ releases, objects }),
    progress: () => undefined,
  });
  const images = results.flatMap((result) => [...result.images]);
  return { code: exitCodeOf(results), report: reportOf(results), images };
}

const passed = {
  code: 0,
  report: "web 1.0.0: passed\ncharts: 1 passed, 0 differ, 0 not checked\n",
  images: ["example.org/web:1.0.0"],
};
const page = (name: string, spec: JsonObject, apiVersion = "example.org/v1"): ApiObject => ({
  apiVersion,
  kind: "Page",
  metadata: { name, namespace: "web" },
  spec,
});

it("passes a chart of a repository that agrees with its entry", async () => {
  expect(await check({})).toEqual(passed);
});

it("passes it from a linked checkout, and prefers the archive of the pinned version", async () => {
  const links = newDirectory();
  symlinkSync(folderWith(), path.join(links, "checkout"));
  expect(await check({ folder: links })).toEqual(passed);
  const folder = folderWith({ "Chart.yaml": "apiVersion: v2\nname: web\nversion: 0.9.0\n" });
  mkdirSync(path.join(folder, "x/y/z"), { recursive: true });
  symlinkSync(path.join(repository, "web-1.0.0.tgz"), path.join(folder, "x/y/z/web-1.0.0.tgz"));
  expect(await check({ folder })).toEqual(passed);
});

it("reports each difference between a chart and its entry", async () => {
  const template = deployment
    .replace("{{ .Values.replicas }}", "3")
    .replace("8080", "9090")
    .replace("{{ .Values.image.tag }}", "latest")
    .replace("{{ toJson .Values.nodeSelector }}", "{}")
    .replace("{{ toJson .Values.resources }}", "{}\n        - {name: sidecar, image: 'a:1'}")
    .replace("name: web, app", "name: other, app");
  const folder = folderWith({
    "values.yaml": "replicas: 5\nresources: {limits: {memory: 1Gi}}\n",
    "templates/web.yaml": template,
    "templates/extra.yaml": deployment.replace("{name: web}", "{name: extra}"),
    "crds/pages.yaml": definition,
  });
  const { code, report } = await check({ folder, values: { image: { tag: "1" }, replicaz: 1 } });
  expect(code).toBe(1);
  expect(report.split("\n").map((line) => line.trim())).toEqual(
    expect.arrayContaining([
      "web 1.0.0: DIFFERS",
      "nextVersion.hasCrdsDirectory: expected false, got true",
      "default of replicas: expected 1, got 5",
      "web: isLimitedByDefault: expected false, got true",
      "Deployment extra: in the chart, but not in its entry",
      "Deployment web: replicas: expected 2, got 3",
      'Deployment web: nodeSelector: expected {"site":"vps"}, got none',
      'Deployment web: containers: expected ["web"], got ["sidecar","web"]',
      'Deployment web: label app.kubernetes.io/name: expected "web", got "other"',
      "Deployment web: web: ports: expected [8080], got [9090]",
      expect.stringMatching(/^Deployment web: web: resources: expected .*64Mi.*, got none$/),
      'Deployment web: web: image: expected a fixed tag, got "example.org/web:latest"',
      `Deployment web: sidecar: image: no path in 'images' sets its tag, got "a:1"`,
      "value replicaz: the chart has no such key",
    ]),
  );
});

it.each([
  ["a missing workload", "", "Deployment web: in the entry, but not in the chart"],
  ["values that the chart rejects", '{{ fail "no such mode" }}', "no such mode"],
])("reports %s", async (_, template, message) => {
  const { code, report } = await check({ folder: folderWith({ "templates/web.yaml": template }) });
  expect(report).toContain(message);
  expect(code).toBe(1);
});

const chartFile = (rest: string) => ({ "Chart.yaml": `apiVersion: v2\nname: web\n${rest}\n` });

it.each<[string, () => Case, RegExp]>([
  [
    "a version that the repository lacks",
    () => ({ chart: { version: "2.0.0" } }),
    /cannot be downloaded: .*2\.0\.0.*CHARTS=/,
  ],
  [
    "a chart that the folder lacks",
    () => ({ folder: newDirectory() }),
    /not in .*helm pull web --version 1\.0\.0 --repo http/,
  ],
  [
    "a folder with another version",
    () => ({ folder: folderWith(chartFile("version: 0.9.0")) }),
    /another version: expected 1\.0\.0, got 0\.9\.0/,
  ],
  [
    "a checkout without its subcharts",
    () => ({
      folder: folderWith(chartFile("version: 1.0.0\ndependencies: [{name: db, version: 1.0.0}]")),
    }),
    /Fix: helm dependency build/,
  ],
  [
    "a chart that no stack installs",
    () => ({ chart: { release: "other" } }),
    /no stack installs it/,
  ],
  [
    "definitions that are not served",
    () => ({ chart: { definitionUrls: [`${url()}/none.yaml`] } }),
    /none\.yaml: HTTP status 404/,
  ],
  [
    "a custom resource without a definition",
    () => ({ objects: [page("a", {})] }),
    /Page of example\.org\/v1: no definition/,
  ],
])("does not pass %s", async (_, given, message) => {
  const { code, report } = await check(given());
  expect(report).toMatch(message);
  expect(report).toContain("1 not checked");
  expect(code).toBe(2);
});

describe("with the definitions of an operator", () => {
  it("accepts a valid custom resource, and rejects unknown fields, types, rules and versions", async () => {
    const { code, report } = await check({
      chart: { definitionUrls: [`${url()}/pages-{version}.yaml`] },
      folder: folderWith({
        "../../web-page/pages-1.0.0.yaml": definition,
        "templates/page.yaml": stringify(page("of-chart", { size: 11 })),
      }),
      objects: [
        page("valid", { size: 1 }),
        page("field", { size: 1, colour: "red" }),
        page("type", { size: "1" }),
        page("version", { size: 1 }, "example.org/v2"),
      ],
    });
    expect(report.split("\n")).toEqual([
      "web 1.0.0: DIFFERS; valid custom resources: 1",
      expect.stringMatching(/Page web\/field: .*unknown field "spec.colour"/),
      expect.stringMatching(/Page web\/type: .*must be of type integer/),
      "  Page version: the chart does not define this kind in example.org/v2",
      expect.stringMatching(/Page web\/of-chart: .*too large/),
      expect.stringMatching(/^charts: 0 passed, 1 differ, 0 not checked\. Fix: /),
      "",
    ]);
    expect(code).toBe(1);
  });
});

it("compares the scope and the version of a definition in the lab", () => {
  const [model, other] = [
    ...definitions("example.org/v1", "Cluster", "Page"),
    ...definitions("example.org/v2", "Namespaced", "Page"),
  ] as [ApiObject, ApiObject];
  expect(compareDefinition(model, model)).toEqual([]);
  expect(compareDefinition(model, undefined)).toEqual([expect.stringMatching(/not in the chart/)]);
  expect(compareDefinition(model, other)).toEqual([
    expect.stringMatching(/scope: expected "Cluster", got "Namespaced"/),
    expect.stringMatching(/versions: expected v1, got v2/),
  ]);
});

it("accepts a role in the lab with fewer rights than in the chart, but not with more", () => {
  const role = (...verbs: string[]): readonly ApiObject[] => [
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "Role",
      metadata: { name: "a" },
      rules: [{ apiGroups: ["apps"], resources: ["deployments"], verbs }],
    },
  ];
  expect(compareObjects(role("get"), role("list", "get"))).toEqual([]);
  expect(compareObjects(role("get", "delete"), role("get"))).toEqual([
    "Role a: the lab has 'delete' on apps/deployments, but the chart does not",
  ]);
});

it("has example stacks that the program accepts", () => {
  for (const config of exampleStacks(features)) {
    expect(() =>
      parseSettings(stackFileYaml({ config }), "lab", undefined, undefined, features),
    ).not.toThrow();
  }
});

describe("NAME and CHARTS", () => {
  const own = (): Record<string, Feature> => ({
    myFeature: { charts: [entry()] } as unknown as Feature,
  });
  const names = (text: string) => select(text, own()).charts.map(({ name }) => name);

  it("selects everything by default", () => {
    expect(select(" ", own())).toMatchObject({
      hasPlugins: true,
      hasImages: true,
      isEverything: true,
    });
    expect(names("")).toEqual(
      expect.arrayContaining(["web", charts.vault.name, "gateway-api-crds"]),
    );
  });

  it("selects features and charts by name", () => {
    expect(names("myfeature, Cilium web")).toEqual(["web", "cilium"]);
    expect(select("cilium", own())).toMatchObject({
      hasPlugins: false,
      hasImages: false,
      isEverything: false,
    });
    expect(select("images", own())).toMatchObject({
      hasPlugins: false,
      hasImages: true,
      charts: [],
    });
    expect(select("plugins", own())).toMatchObject({ hasPlugins: true, charts: [] });
  });

  it("rejects an unknown name and a missing folder", () => {
    expect(() => names("flux")).toThrow(/^NAME: unknown, got 'flux'\. Fix: .*cilium/);
    expect(() => chartFolder(path.join(work, "none"))).toThrow(/^CHARTS: no directory, got /);
  });
});
