import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../base/root";
import { files as packed, version } from "../../package.json";
import { headingsOf } from "../support/readme";

const notOurs = /(^|\/)(\.(?!github)[^/]*|node_modules|bin|dist)(\/|$)/;
const filesIn = (directory: string): readonly string[] =>
  readdirSync(path.join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const name = path.join(directory, entry.name);
    if (notOurs.test(name)) return [];
    return entry.isDirectory() ? filesIn(name) : [name];
  });
const files = filesIn("");
const pages = files.filter((file) => file.endsWith(".md"));
const directories = new Set(
  files.flatMap((file) => (file.includes("/") ? [file.split("/")[0]] : [])),
);

const textOf = (file: string): string => readFileSync(path.join(root, file), "utf8");
const captures = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, found = ""]) => found);

const withoutCode = (text: string): string => text.replaceAll(/^( *)```[\s\S]*?^\1```$/gm, "");

const anchorsOf = (page: string): readonly string[] =>
  headingsOf(textOf(page)).map(({ anchor }) => anchor);

function isBroken(page: string, link: string): boolean {
  const [target = "", anchor] = link.split("#");
  const file = target === "" ? page : path.join(path.dirname(page), target);
  if (!existsSync(path.join(root, file))) return true;
  return anchor !== undefined && !anchorsOf(file).includes(anchor);
}

/** The links of a page to files of the repository. */
const ownLinksOf = (page: string): readonly string[] =>
  captures(withoutCode(textOf(page)), /\]\(([^)\s]+)\)/g).filter((link) => !/^[a-z]+:/.test(link));

describe.each(pages)("%s", (page) => {
  it("links to pages and sections that exist", () => {
    expect(ownLinksOf(page).filter((link) => isBroken(page, link))).toEqual([]);
  });

  it("names only paths that exist", () => {
    const named = captures(withoutCode(textOf(page)), /`([\w.-]+\/[\w./-]*)`/g);
    const own = named.filter((name) => directories.has(name.split("/")[0] ?? ""));
    expect(own.filter((name) => !existsSync(path.join(root, name)))).toEqual([]);
  });
});

/** Whether the npm package has a file or a folder. npm adds the first two by itself. */
function isPacked(file: string): boolean {
  const matches = (pattern: string): boolean =>
    path.matchesGlob(file, pattern) || path.matchesGlob(file, `${pattern}/**`);
  return (
    ["README.md", "package.json", ...packed].some(
      (pattern) => !pattern.startsWith("!") && matches(pattern),
    ) && !packed.some((pattern) => pattern.startsWith("!") && matches(pattern.slice(1)))
  );
}

it("the package has no page for developers", () => {
  const forDevelopers = ["CONTRIBUTING.md", ...filesIn("docs/development")];
  expect(forDevelopers).toContain("docs/development/architecture.md");
  expect(forDevelopers.filter(isPacked)).toEqual([]);
});

it.each(pages.filter((page) => page.startsWith("docs/")))("%s has each anchor once", (page) => {
  const anchors = anchorsOf(page);
  expect(anchors.filter((anchor, index) => anchors.indexOf(anchor) !== index)).toEqual([]);
});

it("the owners' manual links only to files of the package", () => {
  const manual = pages.filter(isPacked);
  const outside = manual.flatMap((page) =>
    ownLinksOf(page)
      .map((link) => link.replace(/#.*/, ""))
      .filter((link) => link !== "" && !isPacked(path.join(path.dirname(page), link)))
      .map((link) => `${page}: ${link}`),
  );
  expect(manual).toEqual(expect.arrayContaining(["docs/README.md", "policies/README.md"]));
  expect(outside).toEqual([]);
});

/** The pages that a page links to, as paths from the root. */
const linkedFrom = (page: string): readonly string[] =>
  ownLinksOf(page)
    .map((link) => link.replace(/#.*/, ""))
    .filter((file) => file !== "")
    .map((file) => path.join(path.dirname(page), file));

const sources = files.filter(
  (file) =>
    /\.(ts|js|py|sh|ya?ml)$|^Makefile$/.test(file) && !file.startsWith("tests/compatibility/"),
);
const pathsNamedIn = (file: string): readonly string[] =>
  captures(textOf(file), /\b(docs\/[\w/-]+\.md\b(?:#[\w-]+)?)/g);

it("an index or CONTRIBUTING.md links to each page", () => {
  const linked = ["docs/README.md", "docs/runbooks/README.md", "CONTRIBUTING.md"].flatMap(
    (index) => [index, ...linkedFrom(index)],
  );
  const manual = pages.filter((page) => page.startsWith("docs/"));
  expect(manual.filter((page) => !linked.includes(page))).toEqual([]);
});

it("messages and comments name only pages and sections that exist", () => {
  const missing = sources.flatMap((file) =>
    pathsNamedIn(file)
      .filter((link) => isBroken("README.md", link))
      .map((link) => `${file}: ${link}`),
  );
  expect(missing).toEqual([]);
});

it("the paths on printed sheets and in alerts keep working", () => {
  const frozen = captures(textOf("tests/compatibility/manual.txt"), /^(docs\/.+)/gm);
  expect(frozen).toContain("docs/runbooks/disaster.md");
  expect(frozen.filter((link) => isBroken("README.md", link))).toEqual([]);
});

it("the newest release in the changelog has the number in package.json", () => {
  expect(captures(textOf("CHANGELOG.md"), /^## (\d.*)$/gm)[0]).toBe(version);
});
