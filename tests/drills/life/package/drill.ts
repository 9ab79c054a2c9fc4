import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runningVersion } from "../../../../cli/backups/state/hybridSource";
import { root } from "../../../../base/root";
import {
  configOf,
  encryptionSaltOf,
  isSecret,
  stackFileYaml,
} from "../../../../simulation/engine/dummyStack";
import { documentedProgram } from "../../../support/documentedCode";
import { readmeBlock } from "../../../support/readme";
import type { Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { checkEnd } from "../../harness/hybrid";
import { stepOf } from "../../harness/runbooks/page";
import { isUnchanged } from "../../../../lab/lab";
import { takeDown } from "../../../../lab/takeDown";
import { copyCheckout, installChosenNpm, NpmUser, writeFiles } from "../../harness/npmUser";
import { type Installation, useRecordedPrograms } from "./recordedPrograms";

const hybrid = "node_modules/.bin/hybrid";

const secretInClear = `
import * as k8s from "@pulumi/kubernetes";
import type { CustomContext } from "hybrid";

export default function ({ inCluster }: CustomContext): void {
  const metadata = { name: "mine", namespace: "default" };
  new k8s.core.v1.Secret("mine", { metadata, stringData: { password: "typed in clear" } }, inCluster);
}
`;

/** Its provider is in the state as code, which loads a module of Node and a package. */
const dynamicProvider = `
import * as fs from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import type { CustomContext } from "hybrid";
import { hasSite } from "hybrid/config/planning/topology";
import { machine } from "hybrid/talos";
import { stringify } from "yaml";

const provider: pulumi.dynamic.ResourceProvider = {
  create: async () => ({ id: "note", outs: {} }),
  delete: async (id) => fs.writeFileSync("deleted.yaml", stringify({ id })),
};

class Note extends pulumi.dynamic.Resource {}

export default ({ settings }: CustomContext) => ({
  note: new Note(provider, "note", {}).id,
  names: [settings.cluster.name, hasSite.name, machine.Secrets.name],
});
`;

/** The other files of `pulumi new typescript`. Pulumi compiles such a program itself, and checks its types. */
const ordinaryProject = {
  "Pulumi.yaml": "name: hybrid\nruntime: nodejs\n",
  "tsconfig.json": JSON.stringify({
    compilerOptions: {
      strict: true,
      target: "es2020",
      module: "commonjs",
      moduleResolution: "node",
    },
    files: ["index.ts"],
  }),
};

/** Each file of a directory with the time of its last change. */
const listing = (directory: string): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: "utf8" }).map(
    (name) => `${name} ${statSync(path.join(directory, name)).mtimeMs}`,
  );

async function pack(context: DrillContext, user: NpmUser, clone: string): Promise<string> {
  await user.outputOf(clone, "npm", "pack", "--pack-destination", "..");
  const name = readdirSync(path.dirname(clone)).find((one) => one.endsWith(".tgz"));
  const tarball = path.join(path.dirname(clone), name ?? "");
  const files = (await user.outputOf(clone, "tar", "-tzf", tarball)).split("\n");
  // The tests of an example are for the owner.
  const ofTests = files
    .filter((file) => !file.startsWith("package/examples/"))
    .filter((file) => /\/(tests|drills?)(\/|\.js)|_test\.go|\.test\./.test(file));
  context.check("tests and drills in it", ofTests, []);
  const publint = path.join(root, "node_modules", ".bin", "publint");
  const { code, output } = await user.run(clone, publint, "run", tarball, "--strict");
  context.check("publint passes", code === 0 || output, true);
  const compiled = await user.outputOf(clone, "tar", "-xzOf", tarball, "package/lib");
  const forClones = /Fix: (run ')?make (setup|build|lab)\b.*|[uU]pdate config\/.*/g;
  context.check("fixes that need a clone", compiled.match(forClones) ?? [], []);
  return tarball;
}

/** From an empty folder to a cluster in the lab. */
async function begin(
  context: DrillContext,
  user: NpmUser,
  project: string,
  install: () => Promise<unknown>,
): Promise<void> {
  await install();
  context.measure("Node on PATH", (await user.outputOf(project, "node", "--version")).trim());
  const installed = path.join(project, "node_modules", "hybrid");
  const before = listing(installed);
  await user.outputOf(project, hybrid, "init", "--trial", "--shape", "one-vps");
  const preview = await user.outputOf(project, hybrid, "preview", "--diff");
  context.check("the preview runs the pack", preview.includes("hybrid-cluster@") || preview, true);
  await user.outputOf(project, hybrid, "lab");
  context.check(
    "the lab has a cluster",
    existsSync(path.join(project, ".lab/lab/kubeconfig")),
    true,
  );
  await user.outputOf(project, hybrid, "lab", "down");
  const changed = listing(installed).filter((file) => !before.includes(file));
  context.check("files written into the package", changed, []);
}

/** The examples of the components, in a stack that has only secrets, and under the owner's Jest. */
async function useExamples(context: DrillContext, installation: Installation): Promise<void> {
  const { user, project, secretsFile } = installation;
  const { lab } = context.stage;
  cpSync(path.join(project, "node_modules/hybrid/examples/components"), project, {
    recursive: true,
  });
  const stackFile = readFileSync(lab.forOperators.configFile, "utf8");
  const config = Object.fromEntries(
    Object.entries(configOf(stackFile)).filter(([, value]) => isSecret(value)),
  );
  const secrets = stackFileYaml({ encryptionsalt: encryptionSaltOf(stackFile), config });
  writeFiles(project, { "index.ts": 'export * from "./vault";' });
  writeFileSync(secretsFile, secrets);
  const options = ["--config-file", secretsFile, "--policy-pack", "node_modules/hybrid/policies"];
  const preview = await lab.pulumi(["preview", "--cwd", project, ...options]);
  checkEnd(context, preview, 0, "demo-vault-members", "hybrid-cluster@");
  context.runSteps.add("package#jest");
  checkEnd(context, await user.run(project, "sh", "-euc", stepOf("package#jest")), 0, "1 passed");
}

async function drill(context: DrillContext, directory: string): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const at = (name: string): string => path.join(directory, name);
  const [clone, packed, fromGit] = [at("clone"), at("my cluster"), at("home/cluster")];
  await installChosenNpm(directory);
  const user = new NpmUser(directory, stage.signal);
  const preview = (project: string): ReturnType<typeof lab.pulumi> =>
    lab.pulumi(["preview", "--cwd", project, "--policy-pack", "policies"]);

  context.measure("npm", (await user.outputOf(directory, "npm", "--version")).trim());
  await copyCheckout(clone);
  const tarball = await context.step("npm pack", () => pack(context, user, clone));
  await context.step("install the tarball; init, preview, lab", () =>
    begin(context, user, packed, () =>
      user.outputOf(directory, "npm", "install", "--prefix", packed, tarball),
    ),
  );
  await context.step("the owner writes a Secret in clear", async () => {
    writeFiles(packed, { "custom/index.ts": secretInClear });
    const { code, output } = await user.run(packed, hybrid, "preview");
    const isRefused = code === 1 && /in\s+clear\s+in\s+custom\/index\.ts/.test(output);
    context.check("the pack refuses it", isRefused || output, true);
  });

  await context.step("the README's line installs the origin of a clone; init, preview, lab", () =>
    begin(context, user, fromGit, async () => {
      const [line = ""] = readmeBlock("sh", "--prefix").split("\n");
      await user.outputOf(directory, "git", "clone", "--quiet", clone, "fresh");
      await user.outputOf(at("fresh"), "sh", "-euc", line);
      rmSync(at("fresh"), { recursive: true });
    }),
  );
  await context.step("a second workstation installs the project without an option", async () => {
    await user.outputOf(fromGit, "npm", "ci");
    checkEnd(context, await user.run(fromGit, hybrid, "--version"), 0, runningVersion());
  });
  await context.step("the owner installs the compiler", async () => {
    await user.outputOf(fromGit, "npm", "install", "--save-dev", "typescript@5");
    const wrong =
      'import type { Settings } from "hybrid";\nexport const wrong = (all: Settings): number => all.cluster.name;';
    writeFiles(fromGit, { "custom/index.ts": `${dynamicProvider}${wrong}` });
    const { output } = await user.run(fromGit, "node_modules/.bin/tsc");
    context.check("it finds his one error", output.match(/error TS.*/g), [
      "error TS2322: Type 'string' is not assignable to type 'number'.",
    ]);
  });
  await context.step("an ordinary Pulumi program uses the components and the pack", async () => {
    writeFiles(fromGit, { ...ordinaryProject, "index.ts": documentedProgram() });
    await lab.start();
    const { code, output } = await preview(fromGit);
    const passes =
      code === 0 && output.includes("hcloud:index:Server ") && output.includes("hybrid-cluster@");
    context.check("its preview passes", passes || output, true);
  });
  const installation = { user, project: fromGit, secretsFile: path.join(fromGit, "secrets.yaml") };
  await context.step("the examples run without a stack file, and under Jest", () =>
    useExamples(context, installation),
  );
  await context.step("the recorded programs of the manual compile and preview", () =>
    useRecordedPrograms(context, installation),
  );

  await context.step("a clone deploys a cluster and a dynamic provider", () => {
    writeFiles(clone, { "custom/index.ts": dynamicProvider });
    return stage.cluster(stage.stackFile, ["--cwd", clone]);
  });
  await context.step("the owner moves to the package", async () => {
    rmSync(clone, { recursive: true });
    writeFiles(packed, { "custom/index.ts": dynamicProvider });
    const { code, output } = await preview(packed);
    context.check("nothing changes", (code === 0 && isUnchanged(output)) || output, true);
    const urn = "urn:pulumi:main::hybrid::pulumi-nodejs:dynamic:Resource::note";
    const deletion = await lab.pulumi([
      "destroy",
      "--cwd",
      packed,
      "--yes",
      "--skip-preview",
      "--target",
      urn,
    ]);
    const hasRun = existsSync(path.join(packed, "deleted.yaml"));
    context.check("the provider in the state still runs", hasRun || deletion.output, true);
  });
}

async function run(context: DrillContext): Promise<void> {
  // Below the checkout, Node would find the checkout's packages.
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-package-"));
  try {
    await drill(context, directory);
  } finally {
    for (const project of readdirSync(directory, { withFileTypes: true })) {
      const lab = path.join(directory, project.name, ".lab", "lab");
      if (project.isDirectory()) await takeDown({ directory: lab, say: () => undefined });
    }
    rmSync(directory, { recursive: true });
  }
}

export const packageDrill: Declaration = {
  name: "package",
  description:
    "the package runs from a tarball and from Git, and takes over the cluster of a clone",
  tools: ["cluster", "kubectl", "helm"],
  run,
};
