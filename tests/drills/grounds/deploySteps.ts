import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import path from "node:path";
import { outputOf } from "../../../base/processes";
import { entriesOf } from "../../../cli/base/tools/cache";
import { type ToolName, toolOf } from "../../../cli/base/tools/recipes";
import type { Finished } from "../../../lab/lab";
import { editorView, unexplained } from "../../support/editorComments";
import { type OwnerVendors, startVendors } from "./cluster/vendors";
import { blocksOf } from "./gettingStarted";
import type { DrillContext } from "../harness/drill";
import { checkEnd, converse, requireEnd } from "../harness/hybrid";
import { copyCheckout, NpmUser } from "../harness/npmUser";
import { Owner, prepareForLab } from "../harness/owner";
import { stepOf } from "../harness/runbooks/page";

/* "Deploy with Pulumi" of docs/pulumi/deploy.md, typed into an installed project on a machine with only Git and Node.js. */

const token = "DeployStepsDrill".padEnd(64, "0");
const passphrase = "a passphrase of the drill";

/** Neither is contacted. A deployment refuses the domains and addresses of the documentation. */
const [domain, publicAddress] = ["deploy-steps.test", "5.6.7.8"];

/** Git, Node.js, and what every Linux has. */
const installedPrograms = "git node npm sh bash env cat cp dirname readlink rm uname".split(" ");

const locate = async (program: string): Promise<string> =>
  (await outputOf("sh", ["-c", 'command -v "$0"', program])).trim();

/** Builds the package, and installs it into the owner's project. */
async function installTarball(
  { stage }: DrillContext,
  owner: Owner,
  directory: string,
): Promise<void> {
  const user = new NpmUser(directory, stage.signal);
  const clone = path.join(directory, "clone");
  await copyCheckout(clone);
  await user.outputOf(clone, "npm", "pack", "--pack-destination", "..");
  const tarball = readdirSync(directory).find((name) => name.endsWith(".tgz")) ?? "";
  // The drill `package` installs with an empty cache.
  const options = [
    "--prefix",
    owner.project,
    "--cache",
    path.join(homedir(), ".npm"),
    "--no-audit",
  ];
  await user.outputOf(directory, "npm", "install", ...options, `./${tarball}`);
}

/** Puts a program into the cache as if it had been downloaded, so that only `hybrid` can put it on PATH. */
function asDownloaded({ env }: Owner, name: ToolName, file: string): void {
  const { released = "" } = entriesOf(toolOf(name), { HYBRID_CACHE: env["HYBRID_CACHE"] });
  mkdirSync(released, { recursive: true });
  symlinkSync(file, path.join(released, name));
}

/** Runs lines in a new shell. It has the PATH of Getting started, and reads the typed lines. */
type Shell = (lines: string, ...typed: readonly string[]) => Promise<Finished>;

async function openShell(
  { stage }: DrillContext,
  owner: Owner,
  vendors: OwnerVendors,
  directory: string,
): Promise<Shell> {
  const PATH = path.join(directory, "bin");
  mkdirSync(PATH);
  for (const name of installedPrograms) symlinkSync(await locate(name), path.join(PATH, name));
  asDownloaded(owner, "rclone", await locate("rclone"));
  for (const name of ["hcloud", "hcloud-upload-image"] as const)
    asDownloaded(owner, name, path.join(stage.lab.directory, "bin", name));
  const factory = vendors.variables["HYBRID_IMAGE_FACTORY"] ?? "";
  const { PULUMI_BACKEND_URL: backend = "", ...inherited } = owner.env;
  // The mirror has no file, so nothing is downloaded.
  const env = { ...inherited, PATH, TERM: "dumb", RELEASE_MIRROR: factory, RELEASES: undefined };
  const [setPath = ""] = /^export PATH=.*/m.exec(blocksOf("sh").join("\n")) ?? [];
  return async (lines, ...typed) => {
    const local = lines
      .replace(/s3:\/\/[^']+/, () => backend)
      .replace("https://factory.talos.dev/schematics", () => `${factory}/schematics`);
    const end = await converse(["bash", "-ec", `${setPath}\n${local}`], {
      cwd: owner.project,
      env,
      input: typed.map((line) => `${line}\n`).join(""),
      signal: stage.signal,
    });
    appendFileSync(
      path.join(stage.lab.directory, "log", "commands.log"),
      `$ ${local}\n${end.output}\n`,
    );
    return end;
  };
}

async function typeSteps(context: DrillContext, owner: Owner, shell: Shell): Promise<void> {
  const block = (name: string): string => {
    context.runSteps.add(`plain-pulumi#${name}`);
    return stepOf(`plain-pulumi#${name}`);
  };
  const [askPassphrase = ""] = /^read .*/m.exec(block("stack")) ?? [];
  const inStack: Shell = (lines, ...typed) =>
    shell(`${askPassphrase}\n${lines}`, passphrase, ...typed);

  await context.step("1. copy an example", async () => {
    requireEnd(context, await shell(block("copy")), 0, "Wrote Pulumi.yaml");
    owner.edit((file) => {
      const [, schema = ""] = /\$schema=(\S+)/.exec(file.toString()) ?? [];
      context.check(
        "the schema that it names exists",
        schema !== "" && existsSync(path.join(owner.project, schema)),
        true,
      );
      file.setIn(["config", "hybrid:network", "adminCidrs"], [`${publicAddress}/32`]);
      file.setIn(["config", "hybrid:certificates", "email"], `ops@${domain}`);
      file.setIn(["config", "hybrid:gateway", "hostnames"], [`www.${domain}`]);
    });
    prepareForLab(context, owner);
  });
  await context.step("2. create the stack", async () => {
    requireEnd(context, await shell(block("stack"), passphrase), 0, "Created stack");
  });
  await context.step("3. set the secrets", async () => {
    const listed = await inStack(block("secrets"));
    requireEnd(context, listed, 0, "generated keys/age-identity.txt");
    for (const [, key = ""] of listed.output.matchAll(/^ *(\w+) +missing/gm))
      requireEnd(context, await inStack(`hybrid secret set ${key}`, token), 0);
  });
  await context.step("4. create the snapshot", async () => {
    const refused = await inStack(block("snapshot"), token);
    requireEnd(context, refused, 1, "hcloud-upload-image upload");
    const printed = new Set(refused.output.match(/^ +(printf|hcloud-upload-image) .*/gm));
    const [askToken = ""] = /^read .*/m.exec(block("snapshot")) ?? [];
    requireEnd(
      context,
      await inStack([askToken, ...printed].join("\n"), token),
      0,
      "Creating Image",
    );
  });
  await context.step("5. deploy", async () => {
    // Without a terminal, Pulumi cannot ask.
    const lines = block("deploy").replace("pulumi up", "pulumi up --yes");
    requireEnd(
      context,
      await inStack(lines),
      0,
      "not deployed yet",
      "hybrid-cluster@",
      "kubeconfig",
    );
    checkEnd(context, await inStack("hybrid state backups"), 0, "main");
  });
  await context.step("Git adds no key and no backup", async () => {
    const { output } = await shell("git init --quiet . && git add --all --dry-run");
    const added = (pattern: RegExp): boolean => pattern.test(output);
    context.check(
      "backup.yaml, and secret files",
      [added(/'backup\.yaml'/), added(/'(keys\/|backups\/|kubeconfig|talosconfig)/)],
      [true, false],
    );
  });
}

export async function deployAsWritten(context: DrillContext): Promise<void> {
  const hetznerTokens = { [token]: "read and write" } as const;
  const vendors = await startVendors(context.stage.lab, {
    hetznerTokens,
    proxmoxTokens: [],
    publicAddress,
  });
  // Below the checkout, Node would find the checkout's packages.
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-deploy-"));
  try {
    const project = path.relative(context.stage.lab.directory, path.join(directory, "cluster"));
    const owner = new Owner(context.stage, vendors.variables, project);
    rmSync(owner.project, { recursive: true });
    await context.step("install the package", () => installTarball(context, owner, directory));
    await typeSteps(context, owner, await openShell(context, owner, vendors, directory));
    await context.step("an editor explains the settings of the package", () => {
      const view = editorView(owner.project);
      context.measure("keys", String(view.comments.length));
      context.check(
        "errors, and keys without a description",
        [...view.errors, ...unexplained(view)],
        [],
      );
      return Promise.resolve();
    });
  } finally {
    vendors.close();
    rmSync(directory, { recursive: true });
  }
}
