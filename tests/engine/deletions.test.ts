import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import type { ExportedState } from "../../base/pulumi/state";
import { EngineProject, type Finished, root } from "../support/engine";
import { recordedText } from "../support/recordedState";
import type { Edit, Group } from "./fixtures/deletions";

const fixture = `require(${JSON.stringify(path.join(root, "tests/engine/fixtures/deletions.ts"))})`;
const urnOf = (rest: string): string => `urn:pulumi:test::hybrid::${rest}`;
const vault = urnOf("hybrid:secrets:Vault::vault");
const shop = { name: "shop", object: "shop" };
const store = { ...shop, name: "store" };
const missingVault =
  /Vault 'vault': is deployed and protected.*\n.*aliases: \[\{ name: "vault" \}\].*\n.*pulumi state unprotect/;
const renamedShop = `add the option 'aliases: [{ name: "shop" }]' to 'store'`;

const unknownSdk = "does not work with this installation";

let project: EngineProject;
let deployed: ExportedState["deployment"];

function state(): typeof deployed {
  const text = readFileSync(
    path.join(project.stateDirectory, ".pulumi/stacks/hybrid/test.json"),
    "utf8",
  );
  return (JSON.parse(text) as { checkpoint: { latest: typeof deployed } }).checkpoint.latest;
}

const urnsIn = ({ resources }: typeof deployed): readonly string[] =>
  resources.map(({ urn }) => urn).toSorted();

const run = (edit: Edit, args: readonly string[] = ["up"]): Promise<Finished> =>
  project.pulumi([...args, "--yes", "--skip-preview", "--stack", "test"], {
    TEST_EDIT: JSON.stringify(edit),
  });

async function accepts(...given: Parameters<typeof run>): Promise<string> {
  const { code, stdout, stderr } = await run(...given);
  expect(code === 0 || stdout + stderr).toBe(true);
  expect(stdout.includes(unknownSdk)).toBe("sdkLacks" in given[0]);
  return stdout;
}

async function refuses(
  message: RegExp | string,
  ...given: Parameters<typeof run>
): Promise<string> {
  const before = urnsIn(state());
  const { code, stdout } = await run(...given);
  expect(stdout).toMatch(message);
  expect(stdout).not.toContain(unknownSdk);
  expect(stdout).not.toMatch(/\n\s+at /);
  expect([code === 0, urnsIn(state())]).toEqual([false, before]);
  return stdout;
}

beforeAll(async () => {
  project = EngineProject.ofSources({
    "index.ts": `${fixture}.program(JSON.parse(process.env.TEST_EDIT));`,
    "inline.js": `require("./tools/loader/typescript.js"); ${fixture}.inline(JSON.parse(process.env.TEST_EDIT));`,
  });
  project.createStack("test");
  await accepts({});
  deployed = state();
});
beforeEach(() => {
  project.writeState("test", deployed);
});
afterAll(() => {
  project.dispose();
});

it.each<[string, Edit, RegExp | string, string[]]>([
  [
    "a renamed object whose name is an output",
    { spaces: [{ ...store, isOutput: true }] },
    renamedShop,
    [],
  ],
  [
    "a rename beside an exclusion",
    { spaces: [store] },
    renamedShop,
    ["--exclude", "**::vault-files"],
  ],
  [
    "an object that moves to another resource",
    { spaces: [{ ...shop, object: "other" }, store] },
    "the resource name that it was deployed with",
    [],
  ],
  [
    "a renamed component",
    { vault: "safe" },
    `'aliases: [{ name: "vault" }]' to 'safe'`,
    ["--continue-on-error"],
  ],
  ["a targeted removal", { vault: "" }, missingVault, ["-t", vault, "--target-dependents"]],
])("refuses %s, and leaves the state as it is", async (_, edit, message, options) => {
  await refuses(message, edit, ["up", ...options]);
});

it("refuses a move below another component, and accepts the printed alias", async () => {
  const moved = { vault: "safe", hasParent: true } as const;
  expect((await run(moved)).stdout).toContain(
    `Fix: add the option 'aliases: ["${vault}"]' to 'safe'`,
  );
  const spaces = [{ ...store, opts: { aliases: [{ name: "shop" }] } }];
  expect(await accepts({ ...moved, alias: vault, spaces })).not.toContain("delet");
});

it("refuses in inline programs, and reads their targets", async () => {
  const runs = [
    [{ spaces: [store] }, { parallel: 1 }],
    [{ vault: "" }, {}],
    [{ vault: "" }, { target: ["**::shop"] }],
  ];
  const { stdout, stderr } = await project.shell("node inline.js", {
    TEST_EDIT: JSON.stringify(runs),
  });
  expect([stderr, JSON.parse(stdout)]).toEqual([
    "",
    [expect.stringContaining(renamedShop), expect.stringMatching(missingVault), "accepted"],
  ]);
  expect(urnsIn(state())).toEqual(urnsIn(deployed));
});

it.each<[string, Edit, string[]]>([
  [
    "a component after a timer, and a replacement",
    { isLate: true, spaces: [{ ...shop, object: "other" }] },
    ["up"],
  ],
  ["a move to another cluster", { spaces: [{ ...store, cluster: "second" }] }, ["up"]],
  ["slips outside the targets", { vault: "", spaces: [store] }, ["up", "--target=**::second"]],
  ["an excluded removal", { vault: "" }, ["up", "--exclude", "**::vault-files"]],
  ["--ignore-protect", { vault: "" }, ["up", "--ignore-protect"]],
  [
    "a destroy that runs the program",
    { vault: "", spaces: [store] },
    ["destroy", "--run-program", "--ignore-protect"],
  ],
])("accepts %s", async (_, edit, args) => {
  await accepts(edit, args);
});

it("removes a component only after the printed command", async () => {
  const edit = { vault: "", spaces: [] };
  const [command] = /pulumi state unprotect.*/.exec(await refuses(missingVault, edit)) ?? [];
  expect(await project.shell(`${command ?? ""} --yes`)).toMatchObject({ code: 0 });
  expect(await accepts(edit)).toContain("4 deleted");
});

it("lets one of two resources of an object go only if it is retained", async () => {
  await accepts({ spaces: [shop, store] });
  await refuses("deploy 'store' once more with 'retainOnDelete: true'", {});
  await accepts({ spaces: [shop, { ...store, opts: { retainOnDelete: true } }] });
  await accepts({});
});

describe("a renamed component of the provider", () => {
  const configGroup = "kubernetes:yaml/v2:ConfigGroup";
  const steps = `undo the edit and deploy once. Then add the option 'aliases: [{ name: "old" }]' to 'new'`;

  /** The new component enters the state before its object is refused. */
  async function refusesObjectOf(group: Group): Promise<void> {
    const { code, stdout } = await run({ group });
    expect([code === 0, stdout]).toEqual([false, expect.stringContaining(steps)]);
    expect(stdout).not.toMatch(/\n\s+at /);
    expect(urnsIn(state()).filter((urn) => urn.endsWith("/grouped"))).toEqual([
      urnOf(`${group.type}$kubernetes:core/v1:ConfigMap::old:default/grouped`),
    ]);
  }

  it.each([
    "kubernetes:yaml/v2:ConfigFile",
    "kubernetes:helm.sh/v4:Chart",
    "kubernetes:kustomize/v2:Directory",
  ])("is refused: %s", async (type) => {
    await accepts({ group: { type, name: "old" } });
    await refusesObjectOf({ type, name: "new" });
  });

  it("is refused until the printed steps are taken in their order", async () => {
    const old = { type: configGroup, name: "old" };
    const aliased = { type: configGroup, name: "new", alias: "old" };
    await accepts({ group: old });
    await refusesObjectOf({ type: configGroup, name: "new" });
    await refusesObjectOf(aliased);
    expect(await accepts({ group: old })).not.toContain("ConfigMap");
    expect(await accepts({ group: aliased })).not.toContain("delet");
  });

  it("offers no alias for an object that moves into another kind of component", async () => {
    await accepts({ group: { type: configGroup, name: "old" } });
    const { stdout } = await run({ group: { type: "kubernetes:helm.sh/v4:Chart", name: "new" } });
    expect(stdout).toContain("Fix: undo the edit. An object of Chart 'new' takes no alias");
  });

  it("is refused in an inline program", async () => {
    await accepts({ group: { type: configGroup, name: "old" } });
    const { stdout, stderr } = await project.shell("node inline.js", {
      TEST_EDIT: JSON.stringify([[{ group: { type: configGroup, name: "new" } }, {}]]),
    });
    const [outcome] = JSON.parse(stdout) as string[];
    expect([stderr, outcome]).toEqual(["", expect.stringContaining(steps)]);
    expect(outcome).not.toContain("failed to register");
  });
});

it("still refuses a rename if it cannot export the state, and warns", async () => {
  const printed = await refuses("to 'safe'", { vault: "safe", hasNoCli: true });
  expect(printed).toContain("removed components are not checked");
});

it.each(["false", "true"])(
  "takes no component for missing after a failure, with --continue-on-error=%s",
  async (value) => {
    const printed = await refuses("the creation fails", { hasFailure: true }, [
      "up",
      `--continue-on-error=${value}`,
    ]);
    expect(printed).not.toMatch(missingVault);
  },
);

it("takes no component for missing after a failure of an inline program", async () => {
  const { stdout, stderr } = await project.shell("node inline.js", {
    TEST_EDIT: JSON.stringify([[{ hasFailure: true }, {}]]),
  });
  expect(stdout).toContain("the creation fails");
  expect(stderr).toContain("has logged errors: false");
});

it.each(["__transformations", "__childResources", "signal"] as const)(
  "warns of an SDK without %s",
  async (sdkLacks) => {
    expect(await accepts({ sdkLacks })).toContain(unknownSdk);
  },
);

it("accepts the removal of a protected resource that an unfinished replacement has deleted", async () => {
  const resources = deployed.resources.map((one) => ({ ...one, pendingReplacement: one.protect }));
  project.writeState("test", { ...deployed, resources });
  await accepts({ vault: "" });
});

it("ends after a failed deletion in the complete example, and frees the lock", async () => {
  const { deployment } = JSON.parse(recordedText("fe4f3618", "state.json")) as ExportedState;
  // The first deletions fail, which have the most paths of dependencies.
  const resources = deployment.resources.map((one) => ({ ...one, protect: true }));
  project.writeState("prod", { ...deployment, resources });
  project.writeStackFile("prod", recordedText("fe4f3618", "Pulumi.prod.yaml"));
  const { code, stdout } = await project.pulumi(
    ["destroy", "--yes", "--skip-preview", "--stack", "prod"],
    {
      PULUMI_CONFIG_PASSPHRASE: "recorded",
      PULUMI_SKIP_CHECKPOINTS: "true",
    },
  );
  expect(stdout).toMatch(/cannot be deleted[^]*\nDuration: /);
  expect([code, globSync(".pulumi/locks/**/*.json", { cwd: project.stateDirectory })]).toEqual([
    1,
    [],
  ]);
});
