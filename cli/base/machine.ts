// @lazyImports
import { setTimeout as sleep } from "node:timers/promises";
import { readBootState } from "../../components/talosNode/gate/bootState";
import { readHardware } from "../../components/talosNode/machines/own/hardware";
import { PassphraseCipher } from "../../base/secrets/passphraseCipher";
import { run, type RunOptions, type RunResult } from "../../base/processes";
import { isSimulated } from "../../config/run/simulatedRun";
import type { Streams } from "./terminal/terminal";
import { ensureTools } from "./tools/ensureTools";
import { ensurePlugins } from "./tools/plugins";
import type { Clock } from "./wait";

/** Runs a program to its end, whatever its exit code. @throws UnavailableError if it is not installed */
export type RunProgram = (
  program: string,
  args: readonly string[],
  options?: RunOptions & { readonly variables?: NodeJS.ProcessEnv },
) => Promise<RunResult>;

/** The parts of new keys that take seconds of processor time. */
export interface KeyMaker {
  /** Derives the key of a passphrase. @param encryptionSalt default: a new one */
  readonly cipherOf: (passphrase: string, encryptionSalt?: string) => PassphraseCipher;
  /** The size of the RSA key of Sealed Secrets. */
  readonly sealingBits: number;
}

/** What a command takes from the process, besides its files, its variables and the network. A test has its own. */
export interface Machine {
  readonly streams: Streams;
  readonly clock: Clock;
  readonly keyMaker: KeyMaker;
  readonly run: typeof run;
  readonly ensureTools: typeof ensureTools;
  readonly ensurePlugins: typeof ensurePlugins;
  readonly readHardware: typeof readHardware;
  readonly readBootState: typeof readBootState;
  /** Whether a command may send requests to this discovery service. */
  readonly mayAskDiscovery: (endpoint: URL) => boolean;
  /** Whether a command may look at the certificate of Proxmox VE before it needs the API. */
  readonly mayProbeProxmox: () => boolean;
}

export const thisMachine: Machine = {
  streams: process,
  clock: {
    milliseconds: () => performance.now(),
    sleep: (milliseconds, signal) => sleep(milliseconds, undefined, signal && { signal }),
  },
  keyMaker: {
    cipherOf: (...args) => new PassphraseCipher(...args),
    // As in the keys that its controller generates.
    sealingBits: 4_096,
  },
  run: (...args) => run(...args),
  ensureTools: (...args) => ensureTools(...args),
  ensurePlugins: (...args) => ensurePlugins(...args),
  readHardware: (...args) => readHardware(...args),
  readBootState: (...args) => readBootState(...args),
  mayProbeProxmox: () => !isSimulated(),
  // Simulated nodes register nowhere. A drill with real Talos has a service of its own.
  mayAskDiscovery: ({ hostname }) =>
    !isSimulated() || ("HYBRID_REAL_TALOS" in process.env && !/\btalos\.dev\.?$/.test(hostname)),
};
