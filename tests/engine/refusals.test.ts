import path from "node:path";
import type { ExportedState } from "../../base/pulumi/state";
import type { ClusterSettings } from "../../config/settingsInCode";
import { parseStackFile } from "../../platform/stackFile/stackText";
import { EngineProject, root } from "../support/engine";
import { recordedText } from "../support/recordedState";
import type { InlineRun } from "./fixtures/inline";
import type { OwnProgram } from "./fixtures/ownProgram";

/* A program of only components meets a recorded state without protections, so a run that ends well deletes most of it. */

const release = "b0135dea-machine";
const stackFile = recordedText(release, "Pulumi.prod.yaml");
const { cluster, sites, nodes, certificates } = parseStackFile(stackFile).sections;
const settings = { cluster, sites, nodes, certificates } as ClusterSettings;
const storage = { backend: "raft", sizeGiB: 9 } as const;
const changed = { ...settings, vault: { storage } };
const refusal =
  /The settings have 1 problem:\s+settings\.vault\.storage\.sizeGiB: the running cluster has \d+, got 9;[^]*fix: set settings\.vault\.storage\.sizeGiB to \d+/;

const fixture = (name: string): string =>
  JSON.stringify(path.join(root, "tests/engine/fixtures", `${name}.ts`));
const passphrase = { PULUMI_CONFIG_PASSPHRASE: "recorded" };

let project: EngineProject;
beforeEach(() => {
  project = EngineProject.ofSources({
    "index.ts": `export = () => require(${fixture("ownProgram")}).ownProgram(JSON.parse(process.env.TEST_PROGRAM));`,
    "inline.js": `require("./tools/loader/typescript.js"); require(${fixture("inline")});`,
  });
});
afterEach(() => {
  project.dispose();
});

/** The recorded file without its sections: only the salt and the secrets. */
const secretsOnly = stackFile.replaceAll(/^ {2}hybrid:\w+:\n(?! {4}secure:)( {4}.*\n)+/gm, "");

function deploy(stack: string, hasParent = false): void {
  let text = recordedText(release, "state.json").replaceAll("pulumi:prod::", `pulumi:${stack}::`);
  if (hasParent) text = text.replaceAll("::hybrid::hybrid:", "::hybrid::own:index:Site$hybrid:");
  text = text.replaceAll("hybrid-prod", `hybrid-${stack}`);
  const { deployment } = JSON.parse(text) as ExportedState;
  // A program of only components has no output `fixedSettings`.
  const resources = deployment.resources.map((one, index) => ({
    ...one,
    protect: false,
    ...(index === 0 && { outputs: {} }),
  }));
  project.writeState(stack, { ...deployment, resources });
  project.writeStackFile(stack, secretsOnly);
}

/** @returns a function that gives the resources of the stack that have changed since this call */
async function watch(stack: string): Promise<() => Promise<readonly string[]>> {
  const read = async (): Promise<readonly string[]> =>
    (await project.cli(stack, passphrase).decryptedState()).deployment.resources
      .filter(({ type }) => !/^(own:|pulumi:(pulumi:Stack|providers:pulumi)$)/.test(type))
      .map(({ urn, id, inputs }) => JSON.stringify([urn, id, inputs]));
  const old = await read();
  return async () => {
    const now = await read();
    return [...old.filter((one) => !now.includes(one)), ...now.filter((one) => !old.includes(one))];
  };
}

it.each<[string, OwnProgram, RegExp]>([
  ["below an owner's component", { settings: changed, hasParent: true, catches: true }, refusal],
  ["to a Vault that follows an await", { settings: changed, isLate: true }, refusal],
  [
    "to a version, below an owner's component",
    {
      settings: { ...settings, cluster: { ...settings.cluster, kubernetesVersion: "v1.35.0" } },
      hasParent: true,
    },
    /settings\.cluster\.kubernetesVersion: .*got "v1\.35\.0".*Fix: set settings\.cluster\.kubernetesVersion to/,
  ],
  [
    "to invalid settings that the program catches",
    { settings: { ...settings, nodes: [] }, catches: true },
    /settings\.nodes: /,
  ],
  [
    "to a stack file that the program catches",
    { settings, loadsConfig: true, catches: true },
    /hybrid:nodes: is missing/,
  ],
])("refuses a change %s, and changes nothing without a preview", async (_, given, message) => {
  deploy("prod", given.hasParent);
  const differences = await watch("prod");
  const { code, stdout } = await project.pulumi(
    ["up", "--yes", "--skip-preview", "--stack", "prod"],
    { ...passphrase, TEST_PROGRAM: JSON.stringify(given) },
  );
  expect(stdout).toMatch(message);
  expect(stdout).not.toMatch(/\n\s+at /);
  expect(stdout.includes("hybrid:nodes: is missing")).toBe(given.loadsConfig === true);
  expect([code === 0, await differences()]).toEqual([false, []]);
});

it("refuses an update without checkpoints, also if the program catches that", async () => {
  deploy("prod");
  const differences = await watch("prod");
  const { code, stdout } = await project.pulumi(
    ["up", "--yes", "--skip-preview", "--stack", "prod"],
    {
      ...passphrase,
      PULUMI_SKIP_CHECKPOINTS: "1",
      TEST_PROGRAM: JSON.stringify({ settings, catches: true }),
    },
  );
  expect(stdout).toMatch(/got "1" in an update\..* Fix: unset PULUMI_SKIP_CHECKPOINTS\n/);
  expect(stdout).not.toMatch(/\n\s+at /);
  expect([code === 0, await differences()]).toEqual([false, []]);
});

it.each<[string, OwnProgram]>([
  [
    "helmValues",
    {
      settings: {
        ...changed,
        helmValues: { openbao: { server: { dataStorage: { size: "10Gi" } } } },
      },
    },
  ],
])("accepts the deployed size from %s", async (_, given) => {
  deploy("prod");
  const { code, stdout } = await project.pulumi(["preview", "--stack", "prod"], {
    ...passphrase,
    TEST_PROGRAM: JSON.stringify(given),
  });
  expect([code, stdout.match(/error: .*\n.*/g)]).toEqual([0, null]);
});

it("judges each inline program by its own state, one after another and at the same time", async () => {
  deploy("prod");
  const differences = await watch("prod");
  const empty = { stackName: "staging", command: "preview", settings: changed } as const;
  const refused = { stackName: "prod", command: "up", settings: changed } as const;
  project.writeStackFile("staging", secretsOnly);
  const rounds: InlineRun[][] = [
    [empty],
    [refused],
    [empty, { ...refused, catches: true, hasParent: true }],
    [{ ...refused, settings: { ...settings, nodes: [] }, catches: true }],
    [{ stackName: "prod", command: "preview", settings }],
  ];
  const { code, stdout, stderr } = await project.shell("node inline.js", {
    ...passphrase,
    TEST_ROUNDS: JSON.stringify(rounds),
  });
  expect([code, stderr]).toEqual([0, ""]);
  const matching = (pattern: RegExp): unknown => expect.stringMatching(pattern);
  expect(JSON.parse(stdout)).toEqual([
    "accepted",
    matching(refusal),
    "accepted",
    matching(refusal),
    matching(/settings\.nodes: /),
    "accepted",
  ]);
  expect(await differences()).toEqual([]);
});
