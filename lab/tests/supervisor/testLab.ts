import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type DesiredCluster, type DesiredLab, emptyLab } from "../../../simulation/desiredLab";
import { toolDirectory } from "../../../simulation/installation";
import type { SimulatedNode } from "../../../simulation/simulatedNode";
import { hangSeconds } from "../../../tests/support/hang";
import { controlPlaneSecrets } from "../../../tests/drills/grounds/controlPlane/newSecrets";
import { programNames } from "../../controlPlane/programs";
import { Changes } from "../../supervisor/changes";
import { type LabStatus, readStatus } from "../../supervisor/status";
import { Supervisor } from "../../supervisor/supervisor";

const isBuilt = [...programNames, "talosctl"].every((name) =>
  existsSync(path.join(toolDirectory, name)),
);

/** Skips tests that need the programs of `make setup` where they are missing. */
export const describeWithControlPlane = isBuilt ? describe : describe.skip;

/** A loopback address that no test in another process uses. */
export const loopback = (host: number): string =>
  `127.${64 + (process.pid % 64)}.${1 + (Number(process.env["JEST_WORKER_ID"]) % 250)}.${host}`;

export const newCluster = (): DesiredCluster => ({
  machineSecrets: controlPlaneSecrets(
    execFileSync(path.join(toolDirectory, "talosctl"), ["gen", "secrets", "--output-file", "-"], {
      encoding: "utf8",
    }),
  ),
  serviceCidr: "10.96.0.0/12",
  podCidr: "10.244.0.0/16",
  etcdHasQuorum: true,
  bootstrapId: "first",
  serviceAccountIssuer: "https://localhost:7445",
});

export const simulatedNode = (
  name: string,
  overrides: Partial<SimulatedNode> = {},
): SimulatedNode => ({
  name,
  labels: {},
  taints: [],
  isAlive: true,
  kubeletVersion: "v1.36.3",
  capacity: { cpu: 4, memoryMiB: 8_192, pods: 110 },
  addresses: { internal: "10.2.2.1" },
  ...overrides,
});

/** A supervisor in this process, for machines that the test describes. */
export class TestLab {
  public readonly directory = mkdtempSync(path.join(tmpdir(), "lab-"));
  public readonly events: string[] = [];
  public desired = emptyLab;
  public readError: Error | undefined;
  public reads = 0;
  readonly #changes = new Changes();
  readonly #end = new AbortController();
  #running: Promise<void> | undefined;

  public setDesired(desired: DesiredLab): void {
    this.desired = desired;
    this.#changes.notify();
  }

  public change(name: string, overrides: Partial<SimulatedNode>): void {
    const nodes = this.desired.nodes.map((node) =>
      node.name === name ? { ...node, ...overrides } : node,
    );
    this.setDesired({ ...this.desired, nodes });
  }

  public forget(name: string): void {
    this.setDesired({
      ...this.desired,
      nodes: this.desired.nodes.filter((node) => node.name !== name),
    });
  }

  public start(): void {
    const supervisor = new Supervisor({
      directory: this.directory,
      timingProfile: "fast",
      changes: this.#changes,
      readDesired: () => {
        this.reads += 1;
        if (this.readError) throw this.readError;
        return this.desired;
      },
      say: (event) => this.events.push(event),
    });
    this.#running = supervisor.run(this.#end.signal);
  }

  public get status(): LabStatus | undefined {
    return readStatus(this.directory);
  }

  public phase(phase: LabStatus["phase"]): Promise<LabStatus> {
    return until(`phase ${phase}`, () =>
      Promise.resolve(this.status?.phase === phase ? this.status : undefined),
    );
  }

  public async waitUntilNoProblems(): Promise<void> {
    await until("no problem", () =>
      Promise.resolve(this.status?.problems.length === 0 || undefined),
    );
  }

  public async stop(): Promise<void> {
    this.#end.abort();
    await this.#running;
  }

  public remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** A busy machine needs minutes for what usually takes seconds. */
export const readyTimeoutSeconds: number = hangSeconds;

/** Repeats `look` until it returns a value. Errors count as no value. */
export async function until<Value>(
  what: string,
  look: () => Promise<Value | undefined>,
): Promise<Value> {
  const deadline = Date.now() + readyTimeoutSeconds * 1_000;
  let cause: unknown;
  while (Date.now() < deadline) {
    const value = await look().catch((error: unknown) => {
      cause = error;
      return undefined;
    });
    if (value !== undefined) return value;
    await sleep(100);
  }
  throw new Error(`${what}: not within ${readyTimeoutSeconds} s`, { cause });
}
