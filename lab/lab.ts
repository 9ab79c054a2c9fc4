import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { outputsIn } from "../base/pulumi/state";
import { ignoreFolder } from "../cli/base/files/newFile";
import type { Progress } from "../cli/base/terminal/progress";
import { provideSnapshot } from "../cli/commands/preview/simulatedSnapshot";
import { packOf } from "../cli/stack/project/kind";
import { labDirectoryIn, labStack } from "../cli/stack/selectStack";
import { runEngine } from "../cli/stack/state/runEngine";
import { PulumiCli, type PulumiResult } from "../base/pulumi/cli";
import type { PulumiError } from "../base/pulumi/error";
import { type PulumiOptions, runPulumi } from "../base/pulumi/process";
import { projectDirectory } from "../base/root";
import type { Settings } from "../config/sections/settings";
import { readStackFile } from "../platform/stackFile/stackFile";
import { features } from "../platform/features";
import {
  configOf,
  dummySecrets,
  dummySetting,
  dummyStackFile,
  encryptionSaltOf,
  isSecret,
  secretsInClear,
  stackFileYaml,
} from "../simulation/engine/dummyStack";
import { encryptSecrets } from "../simulation/engine/encryptSecrets";
import { initArguments, makeStack } from "../simulation/engine/makeStack";
import { downloadsVariable } from "../base/render/downloads";
import { offlineEnvironment } from "../simulation/engine/offlineEnvironment";
import { publicCidrSetting } from "../simulation/hetzner/addresses";
import { HetznerCloud } from "../simulation/hetzner/cloud";
import { disableProtections } from "../simulation/hetzner/protection";
import { installPlugins } from "../simulation/plugins/install";
import { changeSetting } from "../simulation/settings";
import { Store } from "../simulation/store";
import type { TimingProfile } from "./controlPlane/timing";
import { LabError } from "./labError";
import { type LabNetworks, onLoopback } from "./stackFile/loopback";
import { readSourceRecord, writeSourceRecord } from "./stackFile/source";
import { setUpVendors } from "../simulation/setUpVendors";
import { startSupervisor, stopSupervisor } from "./supervisor/control";
import { run } from "../base/processes";

export { LabError, type LabNetworks };

/** The lab of `hybrid lab`. */
export const labDirectory = labDirectoryIn(projectDirectory());

/** The networks in `Pulumi.lab.yaml`. */
export const defaultNetworks: LabNetworks = { publicPrefix: "127.20.0", homePrefix: "127.20.1" };

export interface LabOptions {
  /** Directory of Pulumi.yaml. */
  readonly root: string;
  /** Directory of every file of the lab, as an absolute path. */
  readonly directory: string;
  /** Text of the stack file; `Pulumi.lab.yaml` by default. */
  readonly stackFile?: string;
  /** Secrets by configuration key; dummies by default. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Replace those in the stack file. */
  readonly networks?: LabNetworks;
  readonly timingProfile?: TimingProfile;
  /** Shows what a deployment waits for. */
  readonly progress?: Progress;
  /** A project with a stack of another name, on which the commands skip nothing. */
  readonly ordinary?: { readonly project: string; readonly stack: string };
}

export interface Finished {
  readonly code: number;
  readonly output: string;
}

type Outputs = Readonly<Record<string, unknown>>;

interface Command extends PulumiOptions {
  readonly variables?: NodeJS.ProcessEnv;
}

/** Commands that read the stack file, take long and can be interrupted. */
const isDeployment = (command = ""): boolean =>
  ["up", "preview", "refresh", "destroy", "import"].includes(command);

/** Whether a preview changes neither a resource nor an output. */
export const isUnchanged = (output: string): boolean =>
  /^Resources:\n +\d+ unchanged$/m.test(output) && !/^Outputs:$/m.test(output);

/** The secrets in the result of `dummyStackFile`. The operator's commands refuse a secret in clear. */
function dummiesIn(text: string): Readonly<Record<string, string>> {
  const required = secretsInClear(text, features);
  // Applications in TypeScript can read any key below `apps:`.
  const dummies = Object.entries(configOf(text)).filter(
    ([key, value]) => required.includes(key) || (key.startsWith("apps:") && value === dummySetting),
  );
  return Object.fromEntries(
    dummies.map(([key, value]) => [key, typeof value === "string" ? value : dummySetting]),
  );
}

/** The program on the real engine, with simulated vendors and a real Kubernetes control plane. */
export class Lab {
  /** The simulated vendors. */
  public readonly world: Store;
  readonly #options: LabOptions;
  readonly #networks: LabNetworks;
  readonly #stack: string;
  /** Contains the stack file. */
  readonly #stackDirectory: string;
  readonly #project: string;
  readonly #stateDirectory: string;
  readonly #configFile: string;
  readonly #env: NodeJS.ProcessEnv;
  #adopted: Settings | undefined;

  public constructor(options: LabOptions) {
    const { directory, root, ordinary, networks = defaultNetworks } = options;
    this.#options = options;
    this.#networks = networks;
    this.#stack = ordinary?.stack ?? labStack;
    this.#stackDirectory = ordinary?.project ?? directory;
    this.#project = ordinary?.project ?? root;
    this.#configFile = path.join(this.#stackDirectory, `Pulumi.${this.#stack}.yaml`);
    const home = path.join(directory, "home");
    this.#stateDirectory = path.join(directory, "state");
    for (const subdirectory of [this.#stateDirectory, path.join(directory, "log")]) {
      mkdirSync(subdirectory, { recursive: true, mode: 0o700 });
    }
    ignoreFolder(directory);
    installPlugins({ home, world: directory, plugins: "lab/plugins/main.ts" });
    this.#env = {
      [downloadsVariable]: "local",
      ...offlineEnvironment(root, { home, state: this.#stateDirectory }, process.env),
    };
    this.world = new Store(directory);
    changeSetting(this.world, publicCidrSetting, `${networks.publicPrefix}.0/24`);
  }

  public get directory(): string {
    return this.#options.directory;
  }

  /** Directory of the program's Pulumi.yaml. */
  public get root(): string {
    return this.#options.root;
  }

  /** Contains the output of every deployment. */
  public get logFile(): string {
    return path.join(this.directory, "log", "pulumi.log");
  }

  public get networks(): LabNetworks {
    return this.#networks;
  }

  /** The program's secrets by configuration key. */
  public get secrets(): Readonly<Record<string, string>> {
    return this.#options.secrets ?? dummySecrets;
  }

  /** As `pulumi whoami` shows it. */
  public get backendUrl(): string {
    return `file://${this.#stateDirectory}`;
  }

  /** For a user's own `pulumi` commands on the lab. */
  public get forOperators(): {
    readonly env: NodeJS.ProcessEnv;
    readonly configFile: string;
    /** Options of a run with the policy pack. */
    readonly policies: readonly string[];
  } {
    return { env: this.#env, configFile: this.#configFile, policies: this.#policies };
  }

  /** Starts the supervisor and creates the stack, unless they exist. */
  public async start(): Promise<void> {
    const {
      directory,
      root,
      timingProfile,
      stackFile = readStackFile(root, labStack),
    } = this.#options;
    await Promise.all([startSupervisor(directory, timingProfile), this.#createStack()]);
    this.#write(stackFile);
  }

  async #createStack(): Promise<void> {
    const directory = this.#stackDirectory;
    const pulumi = async (args: readonly string[]): Promise<void> => {
      const { code, output } = await this.#run(args, { cwd: directory });
      if (code !== 0) throw new LabError(`'pulumi ${args.join(" ")}' failed: ${output.trim()}`);
    };
    await makeStack({ root: this.root, directory, stack: this.#stack, pulumi });
  }

  /** `pulumi stack init` after the state was lost. */
  public initStack(): Promise<Finished> {
    return this.#run(initArguments(this.#stack), { cwd: this.#stackDirectory });
  }

  /**
   * Maps any stack file to the lab's networks, and gives the vendors what it expects to exist. An address
   * has the same replacement in each call.
   *
   * @returns the text for `configure`
   */
  public adopt(text: string): string {
    const record = readSourceRecord(this.directory);
    const { stackFile, settings, addresses } = onLoopback(text, this.#networks, {
      known: record.addresses,
    });
    writeSourceRecord(this.directory, { ...record, addresses });
    setUpVendors(this.world, settings);
    this.#adopted = settings;
    return stackFile;
  }

  /** The settings of the last call of `adopt`. */
  public get adopted(): Settings | undefined {
    return this.#adopted;
  }

  /**
   * Replaces the configuration by that of another stack file, except for the secrets. A project with a Talos snapshot
   * gets the next one, which `hybrid upgrade` does not create. The first one is left to the first deployment.
   */
  public configure(stackFile: string): void {
    this.#write(stackFile);
    if (new HetznerCloud(this.world).all("image").length > 0) this.provideSnapshot();
  }

  /** Gives Hetzner the Talos snapshot of the present configuration. */
  public provideSnapshot(): void {
    provideSnapshot(this.world, readFileSync(this.#configFile, "utf8"));
  }

  #write(stackFile: string): void {
    const present = readFileSync(this.#configFile, "utf8");
    const encrypted = Object.fromEntries(
      Object.entries(configOf(present)).filter(([, value]) => isSecret(value)),
    );
    const settings = stackFile.replaceAll(
      `${defaultNetworks.homePrefix}.`,
      `${this.#networks.homePrefix}.`,
    );
    const text = dummyStackFile(settings, encryptionSaltOf(present), features);
    const secrets = { ...dummiesIn(text), ...dummySecrets, ...this.secrets };
    const missing = Object.entries(secrets).filter(([key]) => !(key in encrypted));
    const config = {
      ...configOf(text),
      ...encryptSecrets(missing, encryptionSaltOf(present) ?? ""),
      ...encrypted,
    };
    writeFileSync(this.#configFile, stackFileYaml({ ...(parse(text) as object), config }));
  }

  /** Runs a command of Pulumi on the stack of the lab, such as `["up", "--yes"]`. */
  public async pulumi(
    args: readonly string[],
    variables: NodeJS.ProcessEnv = {},
  ): Promise<Finished> {
    const { code, output } = await this.#run(args, { stack: this.#stack, variables });
    return { code, output };
  }

  /** Pulumi for the stack of the lab, as the commands of `hybrid` use it. */
  public get cli(): PulumiCli {
    return new PulumiCli({
      stack: this.#stack,
      start: (args, options) => this.#run(args, options),
    });
  }

  /** Previews and deploys with `pulumi up`. Rules that compare resources can only reject a preview. */
  public deploy(): Promise<Finished> {
    return this.pulumi(["up", "--yes", ...this.#policies]);
  }

  /** Deploys without a preview, with the policy pack. */
  public up(...options: readonly string[]): Promise<Finished> {
    return this.upAgain(...this.#policies, ...options);
  }

  /** Deploys without a preview and without the policy pack. */
  public upAgain(...options: readonly string[]): Promise<Finished> {
    return this.pulumi(["up", "--yes", "--skip-preview", ...options]);
  }

  get #policies(): readonly string[] {
    const settings = path.join(this.directory, "policies.json");
    // All loopback addresses are private by default, also those of the simulated public network.
    const privateCidrs = ["10.0.0.0/8", "192.168.0.0/16", `${this.#networks.homePrefix}.0/24`];
    const rules = ["only-vps-nodes-are-public", "kubeconfig-leads-to-vps"];
    const config = Object.fromEntries(rules.map((rule) => [rule, { privateCidrs }]));
    writeFileSync(settings, JSON.stringify(config));
    const pack = path.resolve(this.#project, packOf(this.#project));
    return ["--policy-pack", pack, "--policy-pack-config", settings];
  }

  /** The outputs of the stack, with secrets as plaintext. */
  public outputs(): Promise<Outputs> {
    const explain = ({ reason }: PulumiError): Error =>
      new LabError(`the stack has no outputs: ${reason}`);
    return this.cli.with({ explain }).decryptedState().then(outputsIn);
  }

  /**
   * Removes every protection, then destroys the stack.
   *
   * @param refreshes after a killed run, whose deletions the state does not contain
   */
  public async destroy({ refreshes = false } = {}): Promise<Finished> {
    disableProtections(new HetznerCloud(this.world));
    const unprotected = await this.pulumi(["state", "unprotect", "--all", "--yes"]);
    if (unprotected.code !== 0) return unprotected;
    const refresh = refreshes ? ["--refresh"] : [];
    return this.pulumi(["destroy", "--yes", "--skip-preview", ...refresh]);
  }

  /** Ends every process of the lab and removes its directory. */
  public async remove(): Promise<void> {
    await stopSupervisor(this.directory);
    this.world.close();
    rmSync(this.directory, { recursive: true, force: true });
  }

  #run(
    args: readonly string[],
    { cwd = this.#project, variables, ...options }: Command,
  ): Promise<PulumiResult> {
    const { logFile } = this;
    const place = { ...options, cwd, env: { ...this.#env, ...variables } };
    if (args[0] === "up" || args[0] === "preview") this.provideSnapshot();
    if (isDeployment(args[0])) {
      const withConfig = args.toSpliced(1, 0, "--config-file", this.#configFile);
      return runEngine({ run, logFile, progress: this.#options.progress }, withConfig, place);
    }
    // Other commands print the state and its secrets.
    appendFileSync(logFile, `$ pulumi ${args.join(" ")}\n`, { mode: 0o600 });
    return runPulumi(args, { ...place, interrupts: "nobody" });
  }
}
