import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { exampleText } from "../../support/examples";
import { closeFakes, fakeProject, fakeStackFile } from "../../support/fakeCluster";
import { runHybrid } from "../../support/runHybrid";
import { planText, serverType } from "../planGuard/plans";

/* The commands that need no cluster and no account. */

afterEach(closeFakes);

const project = (): string => fakeProject({ "Pulumi.main.yaml": fakeStackFile() });

it("hybrid render writes each file that it lists", async () => {
  const directory = project();
  const { code, stdout } = await runHybrid("render", { directory });
  const files = stdout.match(/^dist\/render\/main\/\S+(?= \(\d+ bytes\))/gm) ?? [];
  expect([code, files.length > 1]).toEqual([0, true]);
  expect(files.filter((file) => !existsSync(path.join(directory, file)))).toEqual([]);
});

it("hybrid render takes a version that the stack file lacks from the state", async () => {
  const text = `encryptionsalt: v1:salt\n${exampleText("one-vps")}`;
  const directory = fakeProject({ "Pulumi.main.yaml": text });
  const cluster = { talosVersion: "v1.13.9", kubernetesVersion: "v1.36.3" };
  const resources = [{ urn: "main", type: resourceType.hybridCluster, inputs: { cluster } }];
  const pulumi = () => ({ stdout: JSON.stringify({ version: 3, deployment: { resources } }) });
  const { output } = await runHybrid("render", { directory, programs: { pulumi } });
  expect(output).toContain('--description "Talos v1.13.9"');
});

it("hybrid preview hands its options to the engine, and fails with it", async () => {
  const pulumi = ([verb]: readonly string[]) =>
    verb === "preview" ? { code: 255, stderr: "error: refused" } : {};
  const { code, output, calls } = await runHybrid("preview --live -- --show-sames", {
    directory: project(),
    env: { PULUMI_CONFIG_PASSPHRASE: "" },
    programs: { pulumi },
  });
  expect([code, output]).toEqual([
    1,
    expect.stringMatching(/previewing main …\nerror: refused\n$/),
  ]);
  expect(calls).toEqual([
    expect.stringMatching(/^pulumi preview .*--stack main --policy-pack \S+ --show-sames /),
  ]);
});

describe("hybrid preview of a stack file with a misspelt key", () => {
  const text = fakeStackFile().replace("hybrid:cluster:", "hybrid:claster: {}\n  hybrid:cluster:");
  const preview = (line: string, directory = fakeProject({ "Pulumi.main.yaml": text })) =>
    runHybrid(line, {
      directory,
      env: { PULUMI_CONFIG_PASSPHRASE: "" },
      programs: { pulumi: () => ({}) },
    });

  it.each(["preview", "preview --live"])("%s stops before the engine", async (line) => {
    const directory = fakeProject({ "Pulumi.main.yaml": text });
    const summary = path.join(directory, "verdict.md");
    const { code, output, calls } = await preview(`${line} --summary ${summary}`, directory);
    expect([code, calls]).toEqual([2, []]);
    expect(output).toMatch(/Pulumi\.main\.yaml has 1 problem:\n {2}hybrid:claster: /);
    expect(readFileSync(summary, "utf8")).toMatch(/: refused\n[^]* hybrid:claster\n/);
  });

  it("leaves the verdict to the program if an option replaces the file", async () => {
    const { calls } = await preview("preview --live -- --config-file other.yaml");
    expect(calls).toEqual([expect.stringMatching(/^pulumi preview /)]);
  });
});

it.each([
  ["same", 0],
  ["delete", 1],
] as const)(
  "hybrid plan-guard reads standard input: %s of a server gives %i",
  async (action, code) => {
    const input = planText([{ type: serverType, name: "vps-0", action }]);
    const result = await runHybrid("plan-guard - --json", { directory: "/", input });
    expect([result.code, JSON.parse(result.stdout)]).toMatchObject([
      code,
      { isRefused: code === 1 },
    ]);
  },
);

it("hybrid tools prints the PATH of the project", async () => {
  const directory = project();
  const { code, stdout } = await runHybrid("tools", { directory });
  expect([code, stdout]).toEqual([0, expect.stringContaining(`PATH=${directory}/.tools/bin:`)]);
});

it.each([
  ["fish", 0, "complete "],
  ["csh", 2, "expected bash, zsh or fish"],
])("hybrid completion %s ends with %i", async (shell, code, text) => {
  const { output, ...result } = await runHybrid(["completion", shell], { directory: "/" });
  expect([result.code, output]).toEqual([code, expect.stringContaining(text)]);
});

it.each([
  ["lab --verbose", "lab/makeLab.ts --verbose Pulumi.main.yaml"],
  ["lab down", "lab/makeLabDown.ts"],
])("hybrid %s starts %s, and has its exit code", async (line, program) => {
  const programs = { [process.execPath]: () => ({ code: 3 }) };
  const { code, calls } = await runHybrid(line, { directory: project(), programs });
  expect([code, calls.map((call) => call.endsWith(program))]).toEqual([3, [true]]);
});
