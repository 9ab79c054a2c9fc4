import path from "node:path";
import { parse } from "yaml";
import { type InstalledChart, charts } from "../../catalog";
import { gatewayApiVersion } from "../../catalog/gatewayApi";
import { defaultVersions, images, vaultImages } from "../../catalog/images";
import { isList, isObject, type Json, textAt } from "../../base/json";
import { features } from "../../platform/features";
import { version as talosPlugin } from "../../sdks/talos/plugin";
import { everything, recordGraph } from "../support/programGraph";
import {
  dependenciesIn,
  hasManager,
  isDisabled,
  projectFiles,
  projectText,
  renovate,
} from "../support/renovate";
import { everyEntrySettings } from "../support/readyMade";

const found = projectFiles.flatMap((file) => dependenciesIn(file));
const inSources = found.filter(({ file }) => file.endsWith(".ts"));
const filesLike = (glob: string): readonly string[] =>
  projectFiles.filter((file) => path.matchesGlob(file, glob));

const operatorChart = charts.mariaDbOperator.chart.replace("oci://", "");

/** Charts and images that take their version from another pin. */
const follows: Readonly<Record<string, string>> = {
  [`${operatorChart}-crds`]: operatorChart,
  "ghcr.io/mariadb-operator/mariadb-operator": operatorChart,
  "ghcr.io/siderolabs/talosctl": "siderolabs/talos",
  ...Object.fromEntries(
    [
      "harbor-portal",
      "harbor-jobservice",
      "harbor-registryctl",
      "nginx-photon",
      "registry-photon",
      "valkey-photon",
      "trivy-adapter-photon",
    ].map((name) => [`docker.io/goharbor/${name}`, "docker.io/goharbor/harbor-core"]),
  ),
};

const isFound = (name: string, version: string): boolean =>
  inSources.some((one) => one.name === (follows[name] ?? name) && one.version === version);

const installed: readonly InstalledChart[] = [
  ...Object.values(charts),
  ...Object.values(features).flatMap((feature) => feature.charts),
];

it.each(installed)("finds the chart $name with its repository", (entry) => {
  const name = entry.chart.replace("oci://", "");
  expect(inSources).toContainEqual(
    expect.objectContaining({
      name: follows[name] ?? name,
      version: entry.version,
      datasource: entry.repository === undefined ? "docker" : "helm",
      registryUrl: entry.repository,
    }),
  );
});

/** Images as `name:tag`. Chart values can have a tag alone: its name is then empty. */
function imagesIn(value: Json | undefined, key = ""): readonly string[] {
  if (typeof value === "string") return /image$/i.test(key) && value.includes(":") ? [value] : [];
  if (isList(value)) return value.flatMap((item) => imagesIn(item, key));
  if (!isObject(value)) return [];
  const name = [textAt(value, "registry"), textAt(value, "repository")].filter(Boolean).join("/");
  return [
    ...(textAt(value, "tag") === "" ? [] : [`${name}:${textAt(value, "tag")}`]),
    ...Object.entries(value).flatMap(([below, item]) => imagesIn(item, below)),
  ];
}

it("finds every image of the program with all features, and of the catalogue", async () => {
  const examples = Object.entries(features).map(
    ([key, { example }]) => [key, parse(example) as Json] as const,
  );
  const secrets = Object.values(features).flatMap((feature) => feature.secrets ?? []);
  const { resources } = await recordGraph(
    { ...everything, ...Object.fromEntries(examples) },
    secrets.map(({ key }) => key),
    Object.fromEntries(secrets.map(({ key, dummy }) => [`hybrid:${key}`, dummy])),
  );
  const all = [
    ...resources
      .filter(({ type }) => type.startsWith("kubernetes:"))
      .flatMap(({ properties }) => imagesIn(properties as Json)),
    ...imagesIn([vaultImages, everyEntrySettings() as Json]),
    ...Object.values(images),
  ];
  const named = [...new Set(all.filter((image) => !image.startsWith(":")))];
  expect(named).toContain(`docker.io/library/mariadb:${defaultVersions.mariaDb}`);
  const missed = named.filter((image) => {
    const [name = "", tag = ""] = image.split(/[:@]/);
    return !isFound(name, tag);
  });
  // Each tag needs a pin of its own, also if another image has the same version.
  const pins = inSources
    .filter(({ datasource }) => datasource === "docker")
    .map(({ name, version }) => `${name}:${version}`);
  const unused = pins
    .filter((pin, index) => !named.includes(pin) || pins.indexOf(pin) < index)
    .map((pin) => pin.slice(pin.lastIndexOf(":")));
  for (const tag of all.filter((image) => image.startsWith(":"))) {
    if (unused.includes(tag)) unused.splice(unused.indexOf(tag), 1);
    else missed.push(tag);
  }
  // Fix: see "Pin a version" in docs/development/versions.md.
  expect(missed).toEqual([]);
});

it("finds the defaults of the stack file, the Gateway API and the Talos plugin", () => {
  const inImages = inSources.filter(({ file }) => file === "catalog/images.ts");
  expect(inImages.map(({ version }) => version)).toEqual(
    expect.arrayContaining(Object.values(defaultVersions)),
  );
  expect(isFound("sigs.k8s.io/gateway-api", gatewayApiVersion)).toBe(true);
  expect(isFound("pulumiverse/pulumi-talos", talosPlugin)).toBe(true);
});

it("finds the Keycloak of the drill", () => {
  const keycloak = { name: "org.keycloak:keycloak-quarkus-dist", datasource: "maven" };
  expect(dependenciesIn("tests/drills/features/login/keycloak.sh")).toMatchObject([keycloak]);
});

it("reads every package.json, go.mod and pipeline", () => {
  const files = filesLike("{**/package.json,**/go.mod,docs/pulumi/ci/*.yml,.github/workflows/*}");
  expect(files).toEqual(
    expect.arrayContaining(["tools/go/helm/go.mod", ".github/workflows/change.yml"]),
  );
  expect(files.filter((file) => !/^tests\/(?!drills\/)/.test(file) && !hasManager(file))).toEqual(
    [],
  );
});

it("updates every Go module that a tool is built from", () => {
  const tools = filesLike("tools/go/*/go.mod")
    .flatMap((file) => projectText(file).match(/^tool (\([^)]*\)|.*)/gm) ?? [])
    .flatMap((directive) => directive.match(/\S+\/\S+/g) ?? []);
  expect(tools).toContain("helm.sh/helm/v3/cmd/helm");
  expect(tools.filter(isDisabled)).toEqual([]);
});

it.each(filesLike("{Makefile,Pulumi.{lab,prod}.yaml,tools/**/*.{sh,mk},docs/pulumi/ci/*.yml}"))(
  "finds every version in %s",
  (file) => {
    const code = projectText(file)
      .replaceAll(/(^|\s)#.*/g, "")
      // Renovate's manager of GitHub Actions reads this input.
      .replaceAll(/pulumi-version: .*/g, "");
    const written =
      code.match(/(?<![\w.:])v?\d+\.\d+\.\d+(?![.\d])|(?<=\w)[>=]?=\d+\.\d+(?![.\d])/g) ?? [];
    const versions = dependenciesIn(file).map(({ version }) => version);
    expect(versions).toEqual(expect.arrayContaining(written));
  },
);

it("names each checksum file in a pull request, because Renovate cannot compute it", () => {
  const notes = renovate.packageRules.flatMap(({ prBodyNotes = [] }) => prBodyNotes).join("\n");
  const files = filesLike("**/*.sha256");
  expect(files).not.toEqual([]);
  expect(files.filter((file) => !notes.includes(file))).toEqual([]);
});

it("finds the pins in a new folder of features, but not in its tests", () => {
  const text = `
    chart: "oci://example.org/charts/a",
    version: "1.0.0",
    image: "example.org/b:2.0.0",
    // renovate: datasource=docker depName=example.org/c
    tag: "v3.0.0",
    other: "4.0.0",`;
  expect(
    dependenciesIn("platform/features/new/chart.ts", text).map(
      (one) => `${one.name} ${one.version}`,
    ),
  ).toEqual(["example.org/charts/a 1.0.0", "example.org/b 2.0.0", "example.org/c v3.0.0"]);
  expect(dependenciesIn("platform/features/new/tests/chart.test.ts", text)).toEqual([]);
});
