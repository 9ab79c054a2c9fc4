import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { finished, root } from "../support/engine";
import { recordedFile, releasesWith } from "../support/recordedState";
import { typeBreaks, type TypeGraph } from "../support/typeBreaks";

/** Differences that stay, by the last release that has the former type. Later releases have the current one. */
const accepted: readonly (readonly [release: string, differences: readonly RegExp[]])[] = [
  [
    "f4e3235",
    [
      // Keys of an application accept more forms, which code that reads them must handle.
      /: (AppArgs\.app|CustomContext\.createApp\(1\))\..*: can now be /,
      /\.(secrets\[]\.generate|calls\[]|containers\[]\.image): /,
      // These keys were reserved, and each value was refused.
      /\.gpu: refuses unknown|\.(database|login): is removed/,
      // Arguments have become optional.
      /Args\.(hcloud(Csi)?Token|\w+DependsOn): can now be undefined/,
      // Results of our functions have more members.
      /(Secrets\.features|YamlText\.lineAt|\.clusterNetworks): is now required/,
      // Rendered objects have more forms.
      /\.(dns01\.webhook|hostNetwork\.nodes|dataFrom): /,
      // Both compile: the comparison knows no type parameters, and the types of Pulumi only by name.
      /: (quorumNodes\(\)|ClusterProvider\.of\(1\))/,
    ],
  ],
  [
    "f328bef9",
    [
      // An entry can also be `{ feature, when }`.
      /\.needs\[]\.\w+: is removed/,
      // The result of `declarationsOf` has more members.
      /: Declarations\.\w+: is now required/,
      // These policies have other rules.
      /: (policySpec|backupPolicy|loginEgress)\(\)\.egress\[]/,
    ],
  ],
  // The union has a further kind of document.
  ["2984b9e6", [/: TalosDocument\.cluster: /]],
];

/** The same for the modules that a guide names. */
const acceptedInGuides: typeof accepted = [
  // Its result has only the keys of the two features.
  ["f328bef9", [/: monitored\(\)\[]: is removed/]],
  [
    "2984b9e6",
    [
      // A context reaches the cluster only through `cluster`, and `run` takes its variables among its options.
      /^cli\/.*\.(kubeconfig|run\(3\)\[]): is removed/,
      // The third argument also names the bucket.
      /: FeatureLoss\.buckets\.holders\(3\): /,
      // No guide names these members of the lab.
      /\.stage\.lab\.(deploy\(\)\[]\.outputs|deployChanges): is removed/,
    ],
  ],
  // It listed our own drills.
  ["b0135dea", [/: serviceDrills: is removed/]],
];

/** Our commands and drills build a context, and a feature only reads it. So it may gain members. */
const memberOfContext =
  /^(cli|lab|drills)\/\S+ (\w*(Context|Invocation|Stage)\b|\S*\().*: is now required/;

const recorded = (release: string, file = "types.json.gz"): TypeGraph =>
  JSON.parse(gunzipSync(readFileSync(recordedFile(release, file))).toString()) as TypeGraph;

let current: TypeGraph;

beforeAll(async () => {
  const { stdout, stderr } = await finished(
    process.execPath,
    ["tools/package/report.js", "types"],
    { cwd: root, env: process.env },
  );
  if (stdout === "") throw new Error(stderr);
  current = JSON.parse(stdout) as TypeGraph;
});

describe.each([
  ["exports", "types.json.gz", accepted],
  ["modules in the guide", "guide.json.gz", acceptedInGuides],
])("the %s", (_what, file, differences) => {
  it.each(releasesWith(file))("of %s keep their types", (release) => {
    const first = differences.findIndex(([last]) => last === release);
    const ofRelease = first < 0 ? [] : differences.slice(first).flatMap(([, some]) => some);
    const patterns = [memberOfContext, ...ofRelease];
    const breaks = typeBreaks(recorded(release, file), current);
    expect(breaks.filter((line) => !patterns.some((pattern) => pattern.test(line)))).toEqual([]);
  });
});

// With `export *`, an alias publishes each new export of its source. Fix: list the released names in that alias.
it("the aliases in released/ export no new name", () => {
  const namesIn = ({ values, types, classes }: TypeGraph): readonly string[] =>
    Object.keys({ ...values, ...types, ...classes }).filter((name) =>
      existsSync(path.join(root, "released", name.replace(/: .*/, ""))),
    );
  const guides = releasesWith("guide.json.gz").map((release) => recorded(release, "guide.json.gz"));
  const released = new Set([recorded("50898b88"), ...guides].flatMap(namesIn));
  expect(namesIn(current).filter((name) => !released.has(name))).toEqual([]);
});

it("reports what 0.5.0 has broken of 0.4.0", () => {
  expect(typeBreaks(recorded("2984b9e6"), recorded("b0135dea"))).toEqual(
    expect.arrayContaining([
      "components/machines/bootImages.ts: BootImages.installer: is now required",
      'config/features/featureFile.ts: FeatureFileName: refuses "command"',
      "config/networkRules.ts: dns.toEndpoints[].matchLabels.k8s:k8s-app: is removed",
      "components/apps/network.ts: dnsRules()[].toEndpoints[].matchLabels.app.kubernetes.io/name: is removed",
    ]),
  );
});
