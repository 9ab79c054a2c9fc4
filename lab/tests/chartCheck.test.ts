import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { charts } from "../../catalog";
import { releaseValues } from "../../catalog/values";
import type { Plan } from "../../cli/deploy/guard/plan";
import { unknownValue } from "../../base/pulumi/engineValues";
import { Progress } from "../../cli/base/terminal/progress";
import { checkCharts } from "../../cli/deploy/up/charts";
import { outputOf } from "../../base/processes";
import { resourceType } from "../../base/pulumi/resourceTypes";
import type { Settings } from "../../config/sections/settings";
import { simulatedVariable } from "../../config/run/simulatedRun";
import { toolDirectory } from "../../simulation/installation";
import { fakeContext, fakeMachine } from "../../tests/support/runHybrid";
import { manifestsOf } from "../kubernetes/chart";

/* The real Helm, with a repository on this machine. */

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-test-"));
const requests: string[] = [];
const server = createServer(({ url = "" }, response) => {
  requests.push(url);
  const isFlaky = url.startsWith("/flaky") && requests.length === 1;
  if (isFlaky || url.startsWith("/down")) response.writeHead(503).end();
  else response.end(readFileSync(path.join(directory, path.basename(url))));
});
let repo = "";

const files = {
  "Chart.yaml": "{ apiVersion: v2, name: notes, version: 1.0.0, kubeVersion: '>=1.99.0' }",
  "values.yaml": "resources: { limits: { cpu: 500m } }",
  "values.schema.json": '{ "properties": { "replicas": { "type": "integer" } } }',
  "templates/all.yaml":
    '{{ if and .Values.strict .Values.resources.limits.cpu }}{{ fail "limited" }}{{ end }}',
};

beforeAll(async () => {
  const env = { PATH: toolDirectory, HOME: directory, [simulatedVariable]: "true" };
  jest.replaceProperty(process, "env", env);
  await once(server.listen(0, "127.0.0.1"), "listening");
  repo = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  mkdirSync(path.join(directory, "source", "templates"), { recursive: true });
  for (const [name, text] of Object.entries(files))
    writeFileSync(path.join(directory, "source", name), text);
  await outputOf("helm", ["package", "source"], { cwd: directory, env });
  await outputOf("helm", ["repo", "index", "."], { cwd: directory, env });
});
afterAll(() => {
  jest.restoreAllMocks();
  server.close();
  rmSync(directory, { recursive: true });
});

function check(changes: readonly object[], action = "create"): Promise<readonly string[]> {
  requests.length = 0;
  const release = { name: "notes", chart: "notes", version: "1.0.0", repositoryOpts: { repo } };
  const resources = changes.map((change) => ({
    type: resourceType.release,
    action,
    ...(action !== "create" && { before: {} }),
    after: { inputs: { ...release, ...change } },
  }));
  const context = {
    directory,
    settings: { cluster: { kubernetesVersion: "v1.99.0" } } as Settings,
    progress: new Progress({ screen: { write: () => true } }),
    run: fakeContext({}, fakeMachine({ programs: { helm: "real" } })).run,
    interruption: new AbortController().signal,
  };
  return checkCharts(context, { resources } as unknown as Plan);
}

it("downloads a chart, and renders it for the cluster's version although a value is unknown", async () => {
  expect(await check([{ values: { replicas: unknownValue } }])).toEqual([]);
  expect(requests).toEqual(["/index.yaml", "/notes-1.0.0.tgz"]);
});

it("downloads a chart again after one failure", async () => {
  expect(await check([{ repositoryOpts: { repo: `${repo}/flaky` } }])).toEqual([]);
  expect(requests).toEqual(["/flaky/index.yaml", "/flaky/index.yaml", "/flaky/notes-1.0.0.tgz"]);
});

it("reports a repository that is down, a wrong type and a missing version together", async () => {
  const releases = [
    { repositoryOpts: { repo: `${repo}/down` } },
    { values: { replicas: "two", address: unknownValue } },
    { version: "2.0.0" },
  ];
  await expect(check(releases)).rejects.toThrow(
    /downloaded: .*503.*\n.*rendered: .*replicas.*\n.*2.0.0: cannot be downloaded.*\nNothing was deployed/,
  );
});

it("gets the dependencies that the provider would download", async () => {
  const chart = path.join(directory, "wrapper");
  const dependencies = [{ name: "notes", version: "1.0.0", repository: repo }];
  mkdirSync(chart);
  const metadata = { apiVersion: "v2", name: "wrapper", version: "1.0.0", dependencies };
  writeFileSync(path.join(chart, "Chart.yaml"), JSON.stringify(metadata));
  const release = { chart, repositoryOpts: {} };

  expect(await check([{ ...release, dependencyUpdate: true }])).toEqual([]);
  await expect(check([release])).rejects.toThrow("missing in charts/");
});

it("prints no token of a repository's URL", async () => {
  const repositoryOpts = { repo: `${repo}/down/quiet?token=quiet` };
  const [warning] = await check([{ repositoryOpts }], "update");

  expect(warning).toContain("503");
  expect(warning).not.toContain("quiet");
});

it("only warns for a running cluster", async () => {
  const warnings = await check([{ values: { strict: true } }], "update");
  expect(warnings).toEqual([expect.stringMatching(/^warning: .*limited/)]);
});

describe("a chart whose schema refers to a URL", () => {
  const chart = path.join(directory, "linked");
  beforeAll(() => {
    mkdirSync(path.join(chart, "templates"), { recursive: true });
    const linked = {
      "Chart.yaml": "{ apiVersion: v2, name: linked, version: 1.0.0 }",
      "values.schema.json": JSON.stringify({ $ref: `${repo}/down.json` }),
      "templates/all.yaml": "kind: {{ .Values.kind }}",
    };
    for (const [name, text] of Object.entries(linked)) writeFileSync(path.join(chart, name), text);
  });

  it("gets a warning in a first deployment, and Helm does not request the URL", async () => {
    const warnings = await check([{ chart, repositoryOpts: {} }]);
    expect(warnings).toEqual([expect.stringMatching(/not rendered: .*refers to a file or URL$/)]);
    expect(requests).toEqual([]);
  });

  it("is rendered in the lab", async () => {
    const values = { kind: "ConfigMap" };
    const request = { name: "linked", namespace: "default", chart, version: "", values };
    expect(await manifestsOf(request)).toEqual([values]);
  });
});

it("removes a default CPU limit with the values of the catalogue", async () => {
  const values = releaseValues(charts.powerDnsOperator, { strict: true });
  expect(await check([{ values }])).toEqual([]);
});

it("downloads no unchanged chart, and in a simulation none from a host name", async () => {
  expect([await check([{}], "same"), requests]).toEqual([[], []]);
  const repositoryOpts = { repo: repo.replace("127.0.0.1", "localhost") };
  expect([await check([{ repositoryOpts }]), requests]).toEqual([[], []]);
});
