import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import { isTest, layerNames, layerOf, pages, productLayers, withLowerLayers } from "./layers";

/* What a test can depend on. The patterns read the text of files, and a false match only runs a test more often. */

/** Stands for each file of the tree, beside the layers. */
export const wholeTree = "the whole tree";

/** A relative module, or a program of ours. */
const loadedFile =
  /(?:from |import |(?:import|require|resolve|ock|Actual)\(\s*)"(\.[^"]*)"|\bprogram\(\s*"([^"]+)"/g;
const startsProcess =
  /child_process|\/base\/processes"|\/pulumi\/(process|cli|run)"|from "hybrid[/"]/;
const findsFiles = /\/base\/root"|node:fs|__dirname|\brequire\b/;
/** A listing below `root` that does not start with the name of one folder. */
const listsTree = /(globSync|readdirSync)\((?!\s*(path\.join\(root, )?"\w+[/"])[^;]*\broot\b/;
/** The command line starts the lab as a process, for `hybrid lab` and for the stack `lab`. */
const usesLab = /["` ]lab["` ]/;
const namesPage = /\.md["'`]|["'`/]docs["'`/]/;
/** It also reads the modules of the lab and the drills that a guide names. */
const typeReport = "tools/package/report.js";

const namesLayer = (text: string, layer: string): boolean =>
  new RegExp(`(["'\`]|\\}/|\\.\\./)(tests/)?${layer}/|(root|Directory), "${layer}"`).test(text);

/** The tests, the lab and the drills read files of the tree. The product reads none outside of its layers, except in `cli/schema`. */
const isProduct = (file: string): boolean =>
  productLayers.includes(layerOf(file) ?? "") && !file.includes("/tests/");

/** What one file adds to the reach of each test that loads it. */
function ownReach(file: string, text: string): readonly string[] {
  const layer = isTest(file) ? undefined : layerOf(file);
  const reach = layer === undefined ? [] : [...withLowerLayers(layer)];
  // The offline engine starts the program and the pack.
  if (layer === "simulation" && startsProcess.test(text)) reach.push(...productLayers);
  // It writes tables into pages, and gives their paths to the tests.
  if (file.startsWith("cli/schema/")) reach.push(pages);
  if (isProduct(file)) return reach;

  if (startsProcess.test(text)) reach.push(...productLayers);
  if (isTest(file) && usesLab.test(text)) reach.push("lab");
  if (text.includes(typeReport)) reach.push(...layerNames);
  // The drills list only their own files, and pages.
  const readsTree = layer !== "drills" && listsTree.test(text);
  if (readsTree || file.startsWith("tests/tools/")) reach.push(wholeTree);
  if (findsFiles.test(text) || startsProcess.test(text)) {
    reach.push(...layerNames.filter((name) => namesLayer(text, name)).flatMap(withLowerLayers));
    if (namesPage.test(text)) reach.push(pages);
  }
  return reach;
}

interface Source {
  readonly loads: readonly string[];
  readonly reach: readonly string[];
}

/** @returns the function that gives the layers of a test, with `pages` and `wholeTree` if it reads them */
export function reachIn(root: string): (test: string) => ReadonlySet<string> {
  const isFile = (file: string): boolean =>
    statSync(path.join(root, file), { throwIfNoEntry: false })?.isFile() === true;
  const moduleAt = (name: string): string | undefined =>
    [`${name}.ts`, `${name}.js`, ...(/\.\w+$/.test(name) ? [name] : [path.join(name, "index.ts")])]
      .filter((file) => /\.[jt]s$/.test(file))
      .find(isFile);

  function read(file: string): Source {
    const text = readFileSync(path.join(root, file), "utf8");
    const loads = [...text.matchAll(loadedFile)].flatMap(
      ([, relative = "", program]) =>
        moduleAt(program ?? path.join(path.dirname(file), relative)) ?? [],
    );
    return { loads, reach: ownReach(file, text) };
  }

  const sources = new Map<string, Source>();
  function walk(test: string): ReadonlySet<string> {
    const [files, reach] = [new Set([test]), new Set<string>()];
    for (const file of files) {
      const source = sources.get(file) ?? read(file);
      sources.set(file, source);
      for (const loaded of source.loads) files.add(loaded);
      for (const name of source.reach) reach.add(name);
    }
    return reach;
  }

  const known = new Map<string, ReadonlySet<string>>();
  return (test) => {
    const reach = known.get(test) ?? walk(test);
    known.set(test, reach);
    return reach;
  };
}
