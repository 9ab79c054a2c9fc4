import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { documentedCustomFolder } from "../support/documentedCode";
import { finished, programLinks, root } from "../support/engine";
import { previewRecordedWith, recordedText, releasesWith } from "../support/recordedState";

/** Imports the named exports of files. */
const importsOf = (exports: readonly (readonly [file: string, names: readonly string[]])[]) =>
  exports.map(([file, names], index) => {
    const renamed = names.map((name) => `${name} as ${name}_${index}`);
    return `import type { ${renamed.join(", ")} } from "./${file.replace(/\.ts$/, "")}";\n`;
  });

/** Lines of `<file>: <name> …`. */
const releasedExports = releasesWith("exports.txt")
  .flatMap((release) => recordedText(release, "exports.txt").trim().split("\n"))
  .map((line) => line.split(/:? /))
  .map(([file = "", ...names]) => [file, names] as const);

/** Uses each line of the report of the public API: `value <name>`, or `type <name> <property> …`. */
const publicApi = readFileSync(path.join(root, "tests/compatibility/api.txt"), "utf8")
  .split("\n")
  .map((line) => line.split(" "))
  .flatMap(([kind, name = "", ...properties]) => {
    // In a type, `typeof` would also accept a class that is exported as a type only.
    if (kind === "value") return [`void api.${name};`];
    const picked = properties.map((property) => `Pick<api.${name}, "${property}">`);
    return kind === "type" ? [`export type ${name} = [api.${name}, ${picked.join(", ")}];`] : [];
  });

/** The new places of the exports of 0.1.0. A renamed one is written as `old → new`. */
const movedExports = readFileSync(path.join(root, "tests/compatibility/moved-exports.tsv"), "utf8")
  .trim()
  .split("\n")
  .slice(1)
  .map((line) => line.split("\t"))
  .map(([, file = "", names = ""]) => [file, [...new Set(names.match(/\w+(?=,|$)/g))]] as const);

const ownRequests = `import type { Plan } from "./config/features/plan";
  declare module "./config/features/plan" { interface Requests { own: number } }
  export const asks: Plan["asks"] = { own: [1], postgres: [] };`;

/** TypeScript 7 takes a fraction of the time. `releasedTypes.test.ts` uses TypeScript 5, as an owner does. */
const nativeCompiler = path.join(root, "drills/node_modules/typescript-native/bin/tsc");

/** Checks the types of files in a checkout, with the options of `hybrid preview`. @returns the compiler's errors */
async function typeErrors(files: Readonly<Record<string, string>>): Promise<string> {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-types-"));
  try {
    mkdirSync(path.join(directory, "custom"));
    for (const name of [...programLinks, "policies", "tsconfig.json"]) {
      symlinkSync(path.join(root, name), path.join(directory, name));
    }
    const project = {
      extends: "./tools/scripts/tsconfig.program.json",
      compilerOptions: { incremental: false, tsBuildInfoFile: null },
      include: Object.keys(files),
    };
    for (const [name, text] of Object.entries({ ...files, "all.json": JSON.stringify(project) })) {
      writeFileSync(path.join(directory, name), text);
    }
    const { code, stdout, stderr } = await finished(
      process.execPath,
      [nativeCompiler, "--project", "all.json"],
      { cwd: directory, env: process.env },
    );
    return code === 0 ? "" : `exit code ${code}: ${stdout}${stderr}`;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

it("compiles the public API, the index.ts and the exports of earlier releases, and the examples of the manual", async () => {
  expect(releasedExports.length).toBeGreaterThan(200);
  expect(movedExports.length).toBeGreaterThan(50);
  expect(publicApi.length).toBeGreaterThan(40);
  const programs = releasesWith("index.ts.txt").map(
    (release) => [`index-${release}.ts`, recordedText(release, "index.ts.txt")] as const,
  );
  const files = {
    "ownRequests.ts": ownRequests,
    ...Object.fromEntries(programs),
    ...documentedCustomFolder(),
    "publicApi.ts": `import * as api from "hybrid";\n${publicApi.join("\n")}`,
    "releasedExports.ts": importsOf(releasedExports).join(""),
    "movedExports.ts": importsOf(movedExports).join(""),
  };
  expect(await typeErrors(files)).toBe("");
});

it("previews the examples of the manual without a finding that stops them", async () => {
  const pack = ["--policy-pack", path.join(root, "policies")];
  const { code, stdout, stderr, steps } = await previewRecordedWith(
    "576cf37",
    documentedCustomFolder(),
    pack,
  );
  expect(code === 0 ? "" : `${stdout}${stderr}`).toBe("");
  const created = steps
    .filter(({ op }) => op === "create")
    .map(({ urn }) => urn.split("::").at(-1));
  expect(created).toEqual(
    expect.arrayContaining(["hybrid-app-whoami", "team", "hybrid-app-shop", "podinfo", "echo"]),
  );
});

it("refuses a new application in TypeScript that would have a database in the stack file", async () => {
  const app = { use: "gitea", name: "code", hostname: "code.example.org" };
  const { code, stdout, stderr } = await previewRecordedWith("576cf37", {
    "custom/index.ts": `export default ({ createApp }) => void createApp(${JSON.stringify(app)});`,
  });
  expect(`${stdout}${stderr}`).toContain(`App("code").database: 'code' gets no database`);
  expect(code).not.toBe(0);
});
