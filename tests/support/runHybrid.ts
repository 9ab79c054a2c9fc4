import { Readable, Writable } from "node:stream";
import { exitCodeOf } from "../../cli/base/command/exitCodes";
import type { KeyMaker, Machine } from "../../cli/base/machine";
import { printedMessage } from "../../cli/base/terminal/printable";
import { ensurePlugins } from "../../cli/base/tools/plugins";
import { runCommandLine } from "../../cli/commandLine/runCommandLine";
import { extended, type StackContext } from "../../cli/stack/context";
import { openContext } from "../../cli/stack/openContext";
import { Hetzner } from "../../cli/stack/vendors/hetzner";
import type { BootState } from "../../components/talosNode/gate/bootState";
import type { Hardware } from "../../components/talosNode/machines/own/hardware";
import { messageOf } from "../../base/messageOf";
import { skipCheckpointsVariable, skipsCheckpoints } from "../../base/pulumi/checkpoints";
import { PassphraseCipher } from "../../base/secrets/passphraseCipher";
import { MissingProgramError, run, type RunOptions, type RunResult } from "../../base/processes";

type Answer = Partial<Pick<RunResult, "code" | "stdout" | "stderr" | "bytes">>;

/** The result of a program that has ended with this answer. */
export function ran(answer: Answer): Promise<RunResult> {
  const { code = 0, stdout = "", stderr = "", bytes = Buffer.from(stdout) } = answer;
  return Promise.resolve({
    code,
    stdout,
    stderr,
    output: stdout + stderr,
    bytes,
    isTimedOut: false,
  });
}

/** Stands for a program. `"real"` runs the installed one. */
export type FakeProgram =
  "real" | ((args: readonly string[], options: RunOptions) => Answer | Promise<Answer>);

export const nothingWaits: BootState = {
  waiting: [],
  failingFiles: [],
  etcdFlags: [],
  memoryMiB: 0,
  cores: 0,
};

export interface MachineInput {
  /** The existing machines by their addresses. */
  readonly hardware?: Readonly<Record<string, Hardware>>;
  /** What the node at an address reports. Default: `nothingWaits`. */
  readonly bootState?: (address: string) => BootState | { readonly cause: string };
  /** By name. Any other program is not installed. */
  readonly programs?: Readonly<Record<string, FakeProgram>>;
  /** Downloads the missing provider plugins, so the test must set RELEASE_MIRROR. */
  readonly installsPlugins?: boolean;
  /** Lets a command look at the certificate of Proxmox VE, so the endpoint must be local. */
  readonly probesProxmox?: boolean;
  /** What the owner types. */
  readonly input?: string | Buffer;
  readonly isTerminal?: boolean;
  /** Makes all streams a terminal, on which the owner types each of these at one question, and then Enter. */
  readonly answers?: readonly string[];
  /** Called after each pause, with the seconds since the start. No pause takes real time. */
  readonly onPause?: (seconds: number) => void;
  /** Makes each pause at least this long, so that a long wait needs few looks. */
  readonly pauseSeconds?: number;
}

export interface FakeMachine extends Machine {
  readonly printed: {
    stdout: string;
    stderr: string;
    /** Both streams, in the order of writing. */
    output: string;
  };
  /** Each started program with its arguments. */
  readonly calls: string[];
}

/** Each question resumes the input. One without an answer gets Ctrl-C. */
function keyboard(answers: readonly string[]): Readable {
  const left = answers.map((one) => `${one}\r`);
  const keys = Object.assign(new Readable({ read: () => undefined }), { setRawMode: () => keys });
  return keys.on("resume", () => setImmediate(() => keys.push(left.shift() ?? "\x03\r")));
}

const salts = new Map<string, string>();

/** A passphrase keeps its salt, so its key is derived once. The real Pulumi would reject a weaker derivation. */
const keyMaker: KeyMaker = {
  cipherOf: (passphrase, encryptionSalt) => {
    const cipher = new PassphraseCipher(passphrase, encryptionSalt ?? salts.get(passphrase));
    if (cipher.isCorrect) salts.set(passphrase, cipher.encryptionSalt);
    return cipher;
  },
  sealingBits: 2_048,
};

/** Holds in each test of a command: its previews skip checkpoints, and no other program inherits that. */
function expectCheckpoints(call: string, { env = process.env }: RunOptions): void {
  const isPreview = /^pulumi (preview|.* --preview-only)( |$)/.test(call);
  if (skipsCheckpoints(env) === isPreview) return;
  throw new Error(`${call}: ${skipCheckpointsVariable} is ${env[skipCheckpointsVariable]}`);
}

export function fakeMachine(given: MachineInput = {}): FakeMachine {
  const { programs = {}, input = "", answers, onPause, pauseSeconds = 0 } = given;
  const { isTerminal: isTTY = answers !== undefined } = given;
  const printed = { stdout: "", stderr: "", output: "" };
  const calls: string[] = [];
  const screen = (name: "stdout" | "stderr"): Writable =>
    new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        printed[name] += chunk.toString();
        printed.output += chunk.toString();
        done();
      },
    });
  const typed = answers
    ? keyboard(answers)
    : Readable.from([Buffer.from(input)], { objectMode: false });
  const stdin = Object.assign(typed, { isTTY });
  const [stdout, stderr] = [screen("stdout"), screen("stderr")];
  if (answers)
    for (const one of [stdout, stderr]) Object.assign(one, { isTTY, columns: 200, rows: 50 });
  let elapsed = 0;
  return {
    printed,
    calls,
    streams: { stdin, stdout, stderr },
    keyMaker,
    mayProbeProxmox: () => given.probesProxmox === true,
    mayAskDiscovery: ({ hostname }) => hostname === "127.0.0.1",
    readBootState: (target) =>
      Promise.resolve(
        given.bootState?.(typeof target === "string" ? target : target.node) ?? nothingWaits,
      ),
    readHardware: (address) =>
      Promise.resolve(
        given.hardware?.[address] ?? { cause: `no Talos answers at ${address}`, fix: "start it" },
      ),
    clock: {
      milliseconds: () => elapsed,
      sleep: async (milliseconds, signal) => {
        await new Promise((resolve) => setImmediate(resolve));
        elapsed += Math.max(milliseconds, pauseSeconds * 1_000);
        onPause?.(elapsed / 1_000);
        signal?.throwIfAborted();
      },
    },
    ensureTools: async (names, interruption) => {
      await Promise.resolve();
      if (names.length > 0) interruption.throwIfAborted();
    },
    ensurePlugins: given.installsPlugins ? ensurePlugins : () => Promise.resolve(),
    run: async (program, args, options = {}) => {
      const call = [program, ...args].join(" ");
      calls.push(call);
      expectCheckpoints(call, options);
      const fake = programs[program];
      if (fake === undefined) throw new MissingProgramError(program);
      if (fake === "real") return run(program, args, options);
      const result = await ran(await fake(args, options));
      if (result.output !== "") options.onOutput?.(result.output);
      return result;
    },
  };
}

/** The real context on a fake machine, for a test of one function. */
export const fakeContext = (
  parts: Partial<StackContext> = {},
  machine: Machine = fakeMachine(),
): StackContext => {
  const { directory = "/nowhere", stack = "test" } = parts;
  const { interruption = new AbortController().signal, atEnd = () => undefined } = parts;
  return extended(
    openContext({ directory, stack, interruption, atEnd }, machine),
    parts,
  ) as StackContext;
};

/** The client of a simulated Hetzner. */
export const hetznerAt = (endpoint: string, token?: string, context = fakeContext()): Hetzner =>
  new Hetzner(context, token, endpoint);

export interface CommandInput extends MachineInput {
  /** Where the owner types the command. */
  readonly directory: string;
  /** Added to the variables of the process. */
  readonly env?: NodeJS.ProcessEnv;
  /** Ctrl-C. */
  readonly interruption?: AbortSignal;
}

export type CommandResult = FakeMachine["printed"] & {
  readonly code: number;
  readonly calls: readonly string[];
};

/**
 * Runs the words after `hybrid` in this process, on a fake machine. Files and connections are real.
 * It changes the working directory and the variables meanwhile, so only one runs at a time.
 */
export async function runHybrid(
  line: string | readonly string[],
  given: CommandInput,
): Promise<CommandResult> {
  const { directory, env, interruption = new AbortController().signal } = given;
  const machine = fakeMachine(given);
  const before = { directory: process.cwd(), env: { ...process.env } };
  Object.assign(
    process.env,
    { KUBECONFIG: "", HYBRID_PUBLIC_ADDRESS_URL: "http://127.0.0.1:1/" },
    // As in the shell of an owner who has exported it. No command may pass it on.
    { [skipCheckpointsVariable]: "true" },
    env,
  );
  process.chdir(directory);
  const words = typeof line === "string" ? line.split(" ") : line;
  const code = await runCommandLine(words, { machine, interruption, stopAtOnce: () => undefined })
    .catch((error: unknown) => {
      machine.streams.stderr.write(`${printedMessage(messageOf(error))}\n`);
      return exitCodeOf(error);
    })
    .finally(() => {
      process.chdir(before.directory);
      for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
      Object.assign(process.env, before.env);
    });
  return { ...machine.printed, code, calls: machine.calls };
}
