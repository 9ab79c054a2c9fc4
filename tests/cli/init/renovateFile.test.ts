import { readyMadeEntries } from "../../../platform/readyMade/entries";
import { projectFiles } from "../../../cli/stack/project/templates";
import { repositoryOf } from "../../../platform/apps/images/imageName";
import { resolveApp } from "../../../platform/apps/model/resolve";
import { imageVersion } from "../../../platform/apps/images/version";
import type { AppSettings } from "../../../platform/apps/section";
import { tagOf } from "../../../base/versions";

/* A model of Renovate. It does not run the JSONata query: docs/development/versions.md has the command for Renovate's validator. */

interface Manager {
  readonly managerFilePatterns: readonly [string];
  readonly matchStrings: readonly [string, string];
}

interface Rule {
  readonly matchDepTypes: readonly string[];
  readonly overridePackageName: string;
  readonly extractVersion?: string;
  readonly versioning?: string;
}

const { customManagers, packageRules } = JSON.parse(projectFiles["renovate.json"] ?? "") as {
  customManagers: readonly [versions: Manager, images: Manager];
  packageRules: readonly Rule[];
};
const [versions, images] = customManagers;

const withCommitTags = ["attic", "mcpo"];

it.each(Object.keys(readyMadeEntries).filter((use) => !withCommitTags.includes(use)))(
  "names the image of %s, and reads its tag as a value of 'version'",
  (use) => {
    const { image } = resolveApp({ name: use, use } as AppSettings, {}).app;
    const rule = packageRules.find(({ matchDepTypes }) => matchDepTypes.includes(`use:${use}`));
    expect(versions.matchStrings[0]).toContain(`'${use}'`);
    expect(rule?.overridePackageName).toBe(repositoryOf(image));
    const { extractVersion = "(?<version>.*)", versioning = "regex:^[\\d.]+$" } = rule ?? {};
    const version = new RegExp(extractVersion).exec(tagOf(image))?.groups?.["version"];
    expect(version).toBe(imageVersion(image));
    expect(version).toMatch(new RegExp(versioning.replace("regex:", "")));
  },
);

it("finds each image of a stack file outside of comments", () => {
  const digest = `sha256:${"0".repeat(64)}`;
  const text = `config:
  hybrid:apps:
    - { name: a, image: "registry.example.org:5000/me/a:v1.2", containers: [{ image: postgres:17-alpine }] }
    # - { name: b, image: b:1 }
    - image: 'ghcr.io/me/c:3@${digest}' # image: d:4
    - image: registry.example.org:5000/e@${digest}
`;
  const [code, image] = images.matchStrings.map((one) => new RegExp(one, "g")) as [RegExp, RegExp];
  const found = (text.match(code) ?? []).flatMap((line) => [...line.matchAll(image)]);
  expect(found.map((match) => match.slice(1))).toEqual([
    ["registry.example.org:5000/me/a", "v1.2", undefined],
    ["postgres", "17-alpine", undefined],
    ["ghcr.io/me/c", "3", digest],
  ]);
});

it("reads the stack files, and not the file of the project", () => {
  for (const { managerFilePatterns } of customManagers) {
    const pattern = new RegExp(managerFilePatterns[0].slice(1, -1));
    expect(["Pulumi.main.yaml", "Pulumi.yaml"].filter((file) => pattern.test(file))).toEqual([
      "Pulumi.main.yaml",
    ]);
  }
});
