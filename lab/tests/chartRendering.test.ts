import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import { signatureKey } from "../../base/pulumi/engineValues";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { toolDirectory } from "../../simulation/installation";
import {
  chartFiles,
  claimText,
  componentWith,
  exactly,
  type Found,
  foundIn,
  releaseWith,
  writeFolder,
} from "../../tests/support/renderedClaims";
import type { Subject } from "../../tests/support/violationsOf";

/* The pack gives the real Helm and kubectl what the provider gives them, and publishes no credential of theirs. */

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-test-"));
const chartWith = (template: string, files: object = {}): string =>
  writeFolder(directory, { ...chartFiles(template), ...files });
const data = claimText("data", "100Gi");
const onlyIf = (condition: string, text = data): string =>
  `{{ if ${condition} }}\n${text}{{ end }}\n`;
const ifServed = (kind: string): string => onlyIf(`.Capabilities.APIVersions.Has "${kind}"`);
const inRelease = (template: string, inputs: object = {}): Promise<Found> =>
  foundIn(releaseWith({ chart: chartWith(template), ...inputs }));

beforeEach(() => {
  jest.replaceProperty(process, "env", { PATH: toolDirectory, HOME: directory });
});
afterAll(() => {
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

describe("a Release", () => {
  it("has the objects of its installation and of its upgrade, each once and at its largest", async () => {
    const sized = (name: string, first: string, later: string): string =>
      claimText(name, `{{ ternary \`${later}\` \`${first}\` .Release.IsUpgrade }}`);
    const template = [
      onlyIf(".Release.IsInstall", claimText("first", "1Gi")),
      onlyIf(".Release.IsUpgrade", claimText("later", "2Gi")),
      sized("grows", "3Gi", "4Gi"),
      sized("shrinks", "6Gi", "5Gi"),
    ];

    expect(await inRelease(template.join(""))).toEqual(
      exactly("first 1Gi", "grows 4Gi", "later 2Gi", "shrinks 6Gi"),
    );
  });

  it("is named if Helm refuses only its upgrade", async () => {
    const found = await inRelease(onlyIf(".Release.IsUpgrade", '{{ fail "a" }}') + data);
    const doubts = [expect.stringContaining("only as an installation")];
    expect(found).toEqual({ ...exactly("data 100Gi"), doubts });
  });

  it.each([
    [{}, ["install", "upgrade"]],
    [{ disableWebhooks: true }, ["upgrade"]],
    [{ disableCRDHooks: true }, ["install"]],
  ])("with %j has the hooks of %j, in any case", async (inputs, operations) => {
    const hooks = ["install", "upgrade"].map((name) =>
      claimText(name, "1Gi", `{ helm.sh/hook: Pre-${name.toUpperCase()} }`),
    );
    const claims = operations.map((name) => `${name} 1Gi`);
    expect(await inRelease(hooks.join(""), inputs)).toEqual(exactly(...claims));
  });

  it("with reuseValues is named, unless resetValues overrides it", async () => {
    const inputs = { reuseValues: true };
    expect((await inRelease(data, inputs)).doubts.join()).toContain("reuseValues");
    expect(await inRelease(data, { ...inputs, resetValues: true })).toEqual(exactly("data 100Gi"));
  });

  it("finds nothing with lookup, as in a first installation", async () => {
    const template = onlyIf('not (lookup "v1" "PersistentVolumeClaim" "default" "data")');
    expect(await inRelease(template)).toEqual(exactly("data 100Gi"));
  });

  it("can have a broken archive that .helmignore excludes", async () => {
    const chart = chartWith(data, { ".helmignore": "old/", "old/charts/x.tgz": "broken" });
    expect(await foundIn(releaseWith({ chart }))).toEqual(exactly("data 100Gi"));
  });
});

describe("a chart that asks for a kind", () => {
  const openAPIV3Schema = { type: "object", description: "kind: Other\n\nnames: none" };
  const versions = [
    { name: "v1", schema: { openAPIV3Schema }, served: true },
    { name: "v0", schema: { openAPIV3Schema: { type: "object" } }, served: false },
  ];
  const definition = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "stores.example.org" },
    spec: { versions, group: "example.org", names: { kind: "Store", plural: "stores" } },
  };
  const text = stringify(definition);
  const template =
    ifServed("example.org/v1/Store") +
    onlyIf('.Capabilities.APIVersions.Has "example.org/v0"', claimText("unserved", "1Gi"));

  it("finds that of its own CRD, unless the CRD is skipped", async () => {
    const chart = chartWith(template, { "crds/store.yaml": text });

    expect(await foundIn(releaseWith({ chart }))).toEqual(exactly("data 100Gi"));
    expect(await foundIn(releaseWith({ chart, skipCrds: true }))).toEqual(exactly());
  });

  const type = "kubernetes:apiextensions.k8s.io/v1:CustomResourceDefinition";
  const kustomization = { "kustomization.yaml": "resources: [a.yaml]", "a.yaml": text };
  it.each<[string, () => readonly Subject[]]>([
    ["a resource", () => [{ type, name: "stores", inputs: definition }]],
    ["another chart", () => [releaseWith({ chart: chartWith(text) }, "operator")]],
    ["YAML", () => componentWith("kubernetes:yaml/v2:ConfigGroup", { yaml: text })],
    [
      "Kustomize",
      () =>
        componentWith("kubernetes:kustomize/v2:Directory", {
          directory: writeFolder(directory, kustomization),
        }),
    ],
  ])("finds that of a CRD in %s", async (_, others) => {
    const release = releaseWith({ chart: chartWith(template) });
    expect(await foundIn(release, ...others())).toEqual(exactly("data 100Gi"));
  });

  it("finds that of the platform", async () => {
    const release = releaseWith({ chart: chartWith(ifServed("k8s.mariadb.com/v1alpha1/Backup")) });
    const platform = releaseWith({ chart: "mariadb-operator-crds" }, "crds");
    expect((await foundIn(release, platform)).claims).toEqual(["data 100Gi"]);
  });
});

it.each([
  [{ apiVersions: ["other.org/v1"] }, ifServed("other.org/v1")],
  [{ kubeVersion: "1.29.0" }, onlyIf('eq .Capabilities.KubeVersion.Minor "29"')],
])("a helm.v3.Chart is rendered with its %j", async (inputs, template) => {
  const chart = { type: resourceType.chartV3, name: "notes" };
  const found = await foundIn({ ...chart, inputs: { path: chartWith(template), ...inputs } });
  expect(found).toEqual(exactly("data 100Gi"));
});

describe("a preview fails", () => {
  it("for a chart with more objects than the limit", async () => {
    const template = `{{ range until 1001 }}\n${claimText("data-{{ . }}", "1Gi")}{{ end }}`;
    expect((await inRelease(template)).failures.join()).toContain("has 1001 objects");
  });

  it("without Helm", async () => {
    process.env["PATH"] = directory;
    expect((await inRelease(data)).failures.join()).toMatch(/not installed.*run `hybrid tools`/);
  });
});

describe("an error quotes no credential", () => {
  it("of Helm's values", async () => {
    const values = { db: { password: "quiet-1", host: "db.example.org" } };
    const env = [{ name: "API_TOKEN", value: "quiet-2" }];
    const asset = "c44067f5952c0a294b673a41bacd8c17";
    const file = { [signatureKey]: asset, text: stringify({ env, url: "s3://me:quiet-3@a.org" }) };
    const template = "{{ fail (toJson .Values) }}";
    const { doubts } = await inRelease(template, { values, valueYamlFiles: [file] });

    expect(doubts.join()).toContain("db.example.org");
    expect(doubts.join()).not.toContain("quiet");
  });

  it.each(["toJson", "toYaml", "toString"])("in the spelling of %s", async (print) => {
    const passwords = ["quiet<&>", "*it's quiet", "quiet-1\nquiet-2", 73_914_628];
    const values = { passwords, host: "db.example.org" };
    const { doubts } = await inRelease(`{{ fail (${print} .Values) }}`, { values });

    expect(doubts.join()).toContain("db.example.org");
    expect(doubts.join()).not.toMatch(/quiet|3914628/);
  });

  const secret = "apiVersion: v1\nkind: Secret\nstringData: { a: quiet }\n";
  const named = `${secret}metadata: { name: a }\n`;
  const generator = (fields: string): string => `secretGenerator: [{ name: a, ${fields} }]`;
  it.each([
    ["a generator without a base", generator("behavior: merge, literals: [a=quiet]"), ""],
    ["a literal without a key", generator("literals: [b=quiet, quiet]"), ""],
    [
      "a file of variables",
      generator("envs: [a.yaml]"),
      "a b=quiet\n=quiet\n\u00ffc=quiet\nb=1\nb=quiet",
    ],
    ["a Secret without a name", "resources: [a.yaml]", secret],
    ["a patch without a target", "patches: [{ path: a.yaml }]", named],
    ["an invalid patch", "patches: [{ path: a.yaml }]", secret],
    ["a remote patch", 'patches: [{ path: "http://127.0.0.1:9/quiet/a.yaml?key=quiet" }]', ""],
  ])("of Kustomize for %s", async (_, kustomization, file) => {
    const folder = writeFolder(directory, { "kustomization.yaml": kustomization, "a.yaml": file });
    const type = "kubernetes:kustomize/v2:Directory";
    const { doubts } = await foundIn(...componentWith(type, { directory: folder }));

    expect(doubts.join()).toContain("it is not rendered");
    expect(doubts.join()).not.toContain("quiet");
  });
});
