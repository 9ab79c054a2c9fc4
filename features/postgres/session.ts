import { setTimeout as sleep } from "node:timers/promises";
import type { PlannedObject } from "../../config/features/plan";
import { type JsonObject, objectsAt } from "../../config/json";
import { run, type RunOptions, type RunResult } from "../../config/processes";
import { inPrimary } from "./backups";
import { namespace } from "./databases";

const pollMilliseconds = 2_000;
const progressSeconds = 30;

interface Kubectl {
  kubectl(args: readonly string[], options: RunOptions): Promise<RunResult>;
}

/** kubectl for the objects and the instances of the clusters. */
export class Session {
  /**
   * @param cluster or the value of KUBECONFIG
   * @param signal ends every call and wait
   * @param log receives the progress
   */
  public constructor(
    private readonly cluster: Kubectl | string,
    public readonly signal?: AbortSignal,
    public readonly log: (line: string) => void = console.log,
  ) {}

  /** For the steps that must complete after Ctrl-C too. */
  public get uninterrupted(): Session {
    return new Session(this.cluster, undefined, this.log);
  }

  /** @param input standard input, which can contain secrets @throws Error with the message of kubectl */
  public async kubectl(args: readonly string[], input = ""): Promise<string> {
    const { signal, cluster } = this;
    const words = ["-n", namespace, ...args];
    const options = { input, interrupts: "nobody", ...(signal && { signal }) } as const;
    const { code, stdout, stderr } = await (typeof cluster === "string"
      ? run("kubectl", words, { ...options, env: { ...process.env, KUBECONFIG: cluster } })
      : cluster.kubectl(words, options));
    signal?.throwIfAborted();
    if (code !== 0) throw new Error(`kubectl ${args[0] ?? ""}: ${stderr.trim()}`);
    return stdout.trim();
  }

  public async list(kind: string, selector: string): Promise<readonly JsonObject[]> {
    const text = await this.kubectl(["get", kind, "-l", selector, "-o=json"]);
    return objectsAt(JSON.parse(text) as JsonObject, "items");
  }

  public async create(...items: readonly PlannedObject[]): Promise<void> {
    await this.kubectl(
      ["create", "-f", "-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
  }

  /** Runs statements in a primary, each in its own transaction. @returns the rows */
  public async sql(cluster: string, statements: readonly string[], database = "postgres") {
    const psql = inPrimary(cluster, "psql", "-qAt", "-v", "ON_ERROR_STOP=1", "-d", database);
    // Otherwise the superuser would run an application's functions and views in place of those of PostgreSQL.
    const script = ["SET search_path = pg_catalog", ...statements].map((one) => `${one};\n`);
    const output = await this.kubectl(psql, script.join(""));
    return output.split("\n").filter((row) => row !== "");
  }

  /** @returns whether `isDone` became true in time */
  public async waitFor(what: string, isDone: () => Promise<boolean>, limitSeconds = Infinity) {
    const start = performance.now();
    for (let reported = 0; !(await isDone());) {
      const seconds = (performance.now() - start) / 1_000;
      if (seconds > limitSeconds) return false;
      if (seconds - reported >= progressSeconds) {
        reported = seconds;
        this.log(`  waiting for ${what}, ${seconds.toFixed(0)} s`);
      }
      await sleep(pollMilliseconds, undefined, { signal: this.signal });
    }
    return true;
  }
}
