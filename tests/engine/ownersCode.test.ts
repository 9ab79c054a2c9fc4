import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { documentedCustomFolder } from "../support/documentedCode";
import { finished, programLinks, root } from "../support/engine";
import { recordedComponents, recordedProject } from "../support/recordedPrograms";
import { previewRecordedWith } from "../support/recordedState";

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

/** TypeScript 7 takes a fraction of the time. */
const nativeCompiler = path.join(root, "tests/drills/node_modules/typescript-native/bin/tsc");

/** Checks the types of files in a checkout, with the options of `hybrid preview`. @returns the compiler's errors */
async function typeErrors(files: Readonly<Record<string, string>>): Promise<string> {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-types-"));
  try {
    mkdirSync(path.join(directory, "custom"));
    for (const name of [...programLinks, "policies", "sdks", "tsconfig.json"]) {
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

it("compiles the public API and the examples of the manual", async () => {
  expect(publicApi.length).toBeGreaterThan(20);
  const files = {
    ...documentedCustomFolder(),
    "publicApi.ts": `import * as api from "hybrid";\n${publicApi.join("\n")}`,
  };
  expect(await typeErrors(files)).toBe("");
});

// The drill `package` compiles and previews them against the installed package.
it("compiles the recorded programs of the manual", async () => {
  const programs = Object.entries({ ...recordedProject(), ...recordedComponents() }).filter(
    ([name]) => name.endsWith(".ts") && !name.endsWith(".test.ts"),
  );
  expect(programs.length).toBeGreaterThan(10);
  expect(await typeErrors(Object.fromEntries(programs))).toBe("");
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
