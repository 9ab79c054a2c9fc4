// @lazyImports
import { MissingProgramError } from "../../base/processes";
import { PulumiCli } from "../../base/pulumi/cli";
import { pulumiEnvironment } from "../../base/pulumi/process";
import type { ExportedState } from "../../base/pulumi/state";
import type { Machine, RunProgram } from "../base/machine";
import { once } from "../base/once";
import { eraseLine, Progress } from "../base/terminal/progress";
import { Terminal } from "../base/terminal/terminal";
import { NotInstalledError, UnavailableError } from "../base/unavailableError";
import { Wait } from "../base/wait";
import { BucketClient } from "./bucket/bucket";
import { ApiServers, type Route } from "./cluster/apiServers";
import { Cluster } from "./cluster/cluster";
import { routeOfFiles } from "./cluster/identity";
import { openAdministrator } from "./cluster/openAdministrator";
import type { StackContext } from "./context";
import { decryptedSecrets } from "./decryptedSecrets";
import type { StandingFinding } from "./findings";
import { preparePassphrase } from "./passphrase";
import { refuseLab } from "./refuseLab";
import { readSettings } from "./settings";
import { talosVersionsOf } from "./state/talosVersions";
import { StackState } from "./state/stackState";
import { Hetzner } from "./vendors/hetzner";
import { Proxmox } from "./vendors/proxmox";
import { withProxmoxRoot } from "./vendors/proxmoxRoot";

export interface ContextRequest extends Pick<
  StackContext,
  "directory" | "stack" | "interruption" | "atEnd"
> {
  readonly rewritesStackFile?: boolean | undefined;
  readonly isVerbose?: boolean;
  readonly printsJson?: boolean;
  /** In place of the stack file and the backend, for a step that the program starts. */
  readonly given?: Pick<StackContext, "settings" | "pulumi"> & {
    readonly secrets: Readonly<Record<string, string>>;
  };
}

/** The commands of Pulumi that leave the state as it is. */
const readsOnly = /^(version|whoami|config|preview|stack (export|output|ls|history))\b/;

const runsEngine = /^(up|preview|refresh|destroy|import)$/;

/** The context of a stack on a machine. It reads nothing yet. */
export function openContext(request: ContextRequest, machine: Machine): StackContext {
  const { directory, stack, interruption, atEnd, given } = request;
  const { streams } = machine;
  const terminal = new Terminal(streams, interruption);
  const progress = new Progress({
    screen: request.printsJson ? streams.stderr : streams.stdout,
    isVerbose: request.isVerbose,
  });
  const run: RunProgram = async (program, args, { variables, ...options } = {}) => {
    const own = options.env ?? pulumiEnvironment();
    const startsProviders = program === "pulumi" && runsEngine.test(args[0] ?? "");
    const env = startsProviders ? withProxmoxRoot(request, own) : own;
    try {
      return await machine.run(program, args, { ...options, env: { ...env, ...variables } });
    } catch (error) {
      if (!(error instanceof MissingProgramError)) throw error;
      throw new NotInstalledError(program, error.fix);
    } finally {
      if (program === "pulumi" && !readsOnly.test(args.join(" "))) state.forget();
    }
  };
  const pulumi = once(
    () =>
      given?.pulumi ??
      new PulumiCli({
        stack,
        cwd: directory,
        run,
        explain: ({ summary, fix }) => new UnavailableError(summary, fix),
      }),
  );
  const state = new StackState(pulumi, request);
  const findings: StandingFinding[] = [];
  const settings = once(
    () =>
      given?.settings ??
      readSettings(directory, stack, {
        ...request,
        warn: terminal.warn,
        onFinding: (finding) => findings.push(finding),
        readState: state.resourcesNow,
      }),
  );
  // Standard output can be a log or a dump. On a terminal, the line replaces the status line of a phase.
  const aside = (line: string): void => {
    if (streams.stderr.isTTY) streams.stderr.write(eraseLine);
    terminal.note(line);
  };
  const clusterOf = (route: () => Route): Cluster => {
    const servers = new ApiServers(route, aside);
    atEnd(() => {
      servers.close();
    });
    return new Cluster(servers, {
      run,
      prepare: context.prepare,
      wait: new Wait(machine.clock, interruption, aside),
    });
  };
  const cluster = once(() => clusterOf(() => routeOfFiles(context)));
  const administrator = once((from: ExportedState) => openAdministrator(context, from, clusterOf));
  const installed = new Set<string>();
  const context: StackContext = {
    directory,
    stack,
    interruption,
    now: new Date(),
    get settings() {
      return settings();
    },
    get findings() {
      try {
        settings();
        return findings;
      } catch {
        // `settings` throws it again, for a command that needs them.
        return [];
      }
    },
    secrets: once(async () => given?.secrets ?? (await decryptedSecrets(context))),
    state,
    get cluster() {
      return cluster();
    },
    administrator: async () => administrator(await state.decrypted()),
    atEnd,
    get pulumi() {
      return pulumi();
    },
    get bucket() {
      return new BucketClient(this);
    },
    get hetzner() {
      return new Hetzner(this);
    },
    get proxmox() {
      return new Proxmox(this);
    },
    readHardware: machine.readHardware,
    readBootState: machine.readBootState,
    mayAskDiscovery: machine.mayAskDiscovery,
    mayProbeProxmox: machine.mayProbeProxmox,
    keyMaker: machine.keyMaker,
    terminal,
    progress,
    wait: new Wait(machine.clock, interruption, progress.say),
    run,
    prepare: async ({ tools, plugins, passphrase }) => {
      const asksBackend =
        tools.includes("pulumi") && (passphrase === "required" || passphrase === "optional");
      if (asksBackend) refuseLab(stack);
      // A clean-up after Ctrl-C still gets the tools that the command has used.
      if (!interruption.aborted || !tools.every((tool) => installed.has(tool)))
        await machine.ensureTools(tools, interruption, {
          talosVersions: () => talosVersionsOf(context),
        });
      for (const tool of tools) installed.add(tool);
      if (passphrase !== undefined && stack !== "") await preparePassphrase(context, passphrase);
      // Standard output can be JSON for another program.
      if (plugins)
        await machine.ensurePlugins({
          interruption,
          progress: new Progress({ screen: streams.stderr }),
        });
    },
    open: (place) => openContext({ ...request, ...place }, machine),
  };
  return context;
}
