import { readyMadeEntries } from "../../../../platform/readyMade/entries";
import { repositoryOf } from "../../../../platform/apps/images/imageName";
import { resolveApp } from "../../../../platform/apps/model/resolve";
import { appsIn } from "../../../../platform/apps/model/resolved";
import { compareReleases, type Release, releaseOf } from "../../../../platform/apps/images/tags";
import { imageVersion, versionOf } from "../../../../platform/apps/images/version";
import { containersOf } from "../../../../platform/apps/model/containers";
import { root } from "../../../../base/root";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { validate } from "../../../../platform/settings/validate";
import { tagOf } from "../../../../base/versions";
import { features } from "../../../../platform/features";
import { exampleText } from "../../../support/examples";
import { settingsInput } from "../../../support/settings";

const digest = `sha256:${"0123456789abcdef".repeat(4)}`;

describe("the displayed version", () => {
  test.each([
    ["docker.gitea.com/gitea:1.27.3-rootless", "1.27.3"],
    ["gitea/gitea:1.27.3", "1.27.3"],
    ["nextcloud:34.0.2-apache", "34.0.2"],
    ["gitlab/gitlab-ce:19.3.0-ce.0", "19.3.0"],
    [`ghcr.io/immich-app/immich-server:v3.1.0@${digest}`, "3.1.0"],
    ["docker.io/instantlinux/nut-upsd:2.8.5-r1", "2.8.5-r1"],
    ["registry.example.org:5000/blog:v2-alpine", "v2-alpine"],
    [`registry.example.org:5000/blog@${digest}`, "sha256:0123456789ab"],
    [`blog:latest@${digest}`, "sha256:0123456789ab"],
  ])("of %s is %s", (image, version) => {
    expect(imageVersion(image)).toBe(version);
    expect(versionOf({ image })).toBe(version);
  });

  test("is absent without pods of the program", () => {
    expect(versionOf({ image: "" })).toBeUndefined();
  });
});

const imagesOf = (own: object): readonly string[] =>
  containersOf(resolveApp({ name: "app", ...own }, {}).app).map(({ image }) => image);

/** The images that differ from those of the plain entry. */
const changedBy = (use: string, own: object): readonly string[] => [
  ...new Set(imagesOf({ use, ...own }).filter((image) => !imagesOf({ use }).includes(image))),
];

const [server, learning] = ["server", "machine-learning"].map(
  (name) => `ghcr.io/immich-app/immich-${name}`,
);

describe("version", () => {
  const tags: Readonly<Record<string, string>> = {
    "bazel-remote": "v9.8.7",
    element: "v9.8.7",
    gitea: "9.8.7-rootless",
    gitlab: "9.8.7-ce.0",
    immich: "v9.8.7",
    litellm: "v9.8.7",
    nextcloud: "9.8.7-apache",
    "open-webui": "v9.8.7",
    seerr: "v9.8.7",
    synapse: "v9.8.7",
  };

  test.each(Object.keys(readyMadeEntries))("sets each image that has the tag of %s", (use) => {
    const pinned = imagesOf({ use });
    const [main = ""] = pinned;
    const wanted = pinned.map((image) =>
      tagOf(image) === tagOf(main) ? `${repositoryOf(image)}:${tags[use] ?? "9.8.7"}` : image,
    );
    expect(imagesOf({ use, version: "9.8.7" })).toEqual(wanted);
    expect(imageVersion(wanted[0] ?? "")).toBe("9.8.7");
    // The displayed version and the whole tag both give the pinned images.
    expect(imagesOf({ use, version: imageVersion(main) })).toEqual(pinned);
    expect(imagesOf({ use, version: tagOf(main) })).toEqual(pinned);
  });

  test.each([
    ["gitea", { version: "v9.8.7" }, ["docker.gitea.com/gitea:9.8.7-rootless"]],
    ["mcpo", { version: "abcdef0" }, ["ghcr.io/open-webui/mcpo:git-abcdef0"]],
    ["immich", { version: "release" }, [`${server}:release`, `${learning}:release`]],
    ["immich", { image: `${server}:v9.9.9` }, [`${server}:v9.9.9`, `${learning}:v9.9.9`]],
    [
      "immich",
      { image: `${server}:v9.9.9@${digest}` },
      [`${server}:v9.9.9@${digest}`, `${learning}:v9.9.9`],
    ],
    ["immich", { image: "example.org/fork:v9.9.9" }, ["example.org/fork:v9.9.9"]],
    [
      "immich",
      { image: "example.org/fork:v9.9.9", version: "9.9.9" },
      ["example.org/fork:v9.9.9", `${learning}:v9.9.9`],
    ],
    [
      "guacamole",
      { image: "guacamole/guacamole:9.0.0" },
      ["guacamole/guacamole:9.0.0", "docker.io/guacamole/guacd:9.0.0"],
    ],
  ])("%s with %j gets %j", (use, own, images) => {
    expect(changedBy(use, own)).toEqual(images);
  });
});

describe("the checks of version", () => {
  const findings = (app: object): readonly string[] => {
    const { problems, warnings } = validate(settingsInput({ apps: [app] }), features);
    return [...problems, ...warnings]
      .filter(({ path }) => /^apps.*(version|image|containers)$/.test(path))
      .map(
        ({ isWarning, message, fix }) => `${isWarning ? "warning" : "error"}: ${message}. ${fix}`,
      );
  };
  const cuda = (tag: string) => ({ name: "machine-learning", image: `${learning}:${tag}-cuda` });

  test.each([
    [{ name: "blog", site: "home", image: "blog:1", version: "2" }, /^error: .*tag of 'image'/],
    [{ use: "gitea", image: "example.org/gitea:1", version: "2" }, /^error: .*tag of 'image'/],
    [{ use: "immich", image: `${server}:v9.0.0`, version: "8.0.0" }, /^error: .*tag of 'image'/],
    [{ name: "chart", site: "home", workloads: "external", version: "2" }, /^error: /],
    [{ use: "gitea", version: "latest" }, /^error: .*other than 'latest'/],
    [{ use: "gitea", version: `1.28.0@${digest}` }, /^error: .*without a digest/],
    [{ use: "gitea", version: "^1.28" }, /^error: /],
    [{ use: "immich", image: "example.org/fork:v9.9.9" }, /^warning: .*set 'version: "9.9.9"'/],
    [{ use: "immich", image: `${server}@${digest}` }, /^warning: .*one version for all images/],
    [
      { use: "immich", version: "9.9.9", containers: [cuda("v9.0.0")] },
      /^warning: .*'machine-learning' the version 9.9.9/,
    ],
    [{ use: "immich", containers: [cuda("v0.1.0")] }, /^warning: .*one version for all images/],
    [{ use: "firecrawl", version: "9.0.0" }, /^warning: .*'queue' and 'browser' have no versions/],
    [{ use: "searxng", version: "2030.1.1" }, /^warning: .*probably does not exist/],
    [{ use: "attic", version: "0.2.0" }, /^warning: .*probably does not exist/],
  ])("report %j", (app, finding) => {
    expect(findings(app)).toEqual([expect.stringMatching(finding)]);
  });

  test.each([
    { use: "immich", version: "9.9.9" },
    { use: "immich", image: `${server}:v9.9.9` },
    { use: "immich", image: "example.org/fork:v9.9.9", version: "9.9.9" },
    { use: "immich", image: `${server}@${digest}`, version: "9.9.9" },
    { use: "immich", version: "9.9.9", containers: [cuda("v9.9.9")] },
    { use: "searxng", version: "2030.1.1-abcdef012" },
    { use: "firecrawl" },
    { use: "registry", version: "9.0.0" },
  ])("accept %j", (app) => {
    expect(findings(app)).toEqual([]);
  });

  const imageFor = (written: string): string | undefined => {
    const text = `${exampleText("one-vps")}  hybrid:apps: [{ use: website, version: ${written} }]\n`;
    return appsIn(parseSettings(text, "main", undefined, root, features))[0]?.image;
  };

  test.each(["1.30", "2.0", "010"])("ask for quotes around the YAML number %s", (written) => {
    expect(() => imageFor(written)).toThrow(`"${written}"`);
  });

  test("refuse the fraction 1.3, which Pulumi may have written for 1.30", () => {
    expect(() => imageFor("1.3")).toThrow("in quotes");
  });

  test.each([
    ['"1.30"', "1.30"],
    ["1.30.0", "1.30.0"],
    ["34", "34"],
  ])("read %s as the tag %s", (written, tag) => {
    expect(tagOf(imageFor(written) ?? "")).toBe(tag);
  });
});

describe("the order of tags", () => {
  const compare = (...tags: readonly string[]): number =>
    Math.sign(compareReleases(...(tags.map(releaseOf) as [Release, Release])));

  test.each([
    ["1.9.0", "1.10.0"],
    ["v1.27.3", "1.28.0-rootless"],
    ["6.4.1.9999", "6.4.1.10545"],
    ["2.8.5-r9", "2.8.5-r10"],
    ["2.0.0-rc2", "2.0.0-rc10"],
    ["2.0.0-rc.1-alpine", "2.0.0-alpine"],
    ["2026.9.0b1", "2026.9.0"],
    ["2026.8.29-d226b78bc", "2026.10.1-012345678"],
  ])("has %s before %s", (older, newer) => {
    expect([compare(older, newer), compare(newer, older)]).toEqual([-1, 1]);
  });

  test("takes a short tag for each of its releases", () => {
    expect([compare("1.27", "1.27.3"), compare("1.27.3", "1.27")]).toEqual([0, 0]);
  });

  test.each(["stable", "git-7881192", "sha-1234567", "788ff92", "b7c905657cb81b8e", ""])(
    "leaves out '%s'",
    (tag) => {
      expect(releaseOf(tag)).toBeUndefined();
    },
  );
});
