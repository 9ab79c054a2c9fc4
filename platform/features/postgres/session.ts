import { NotYet, type WaitOptions, WaitTimeoutError } from "../../../cli/base/wait";
import { execWithInput } from "../../../cli/stack/cluster/execWithInput";
import type { StackContext } from "../../../cli/stack/context";
import type { PlannedObject } from "../../../base/kubernetes/object";
import type { JsonObject } from "../../../base/json";
import { inPrimary } from "./backups";
import { namespace } from "./databases";

/** The path of a collection or an object in the namespace of the databases. */
export const pathOf = (api: string, ...names: readonly string[]): string =>
  [api === "v1" ? "/api" : "/apis", api, "namespaces", namespace, ...names].join("/");

/** The objects and the instances of the clusters of PostgreSQL. */
export class Session {
  /**
   * @param log receives the steps
   * @param signal ends every call and wait
   */
  public constructor(
    public readonly context: Pick<StackContext, "cluster" | "wait" | "interruption">,
    public readonly log: (line: string) => void = () => undefined,
    public readonly signal: AbortSignal | null = context.interruption,
  ) {}

  /** For the steps that must complete after Ctrl-C too. */
  public get uninterrupted(): Session {
    return new Session(this.context, this.log, null);
  }

  /** @param input standard input of `exec`, which can contain secrets @throws Error with the message of kubectl */
  public async kubectl(args: readonly string[], input = ""): Promise<string> {
    const { signal } = this;
    const options = { input, interrupts: "nobody", ...(signal && { signal }) } as const;
    const { code, stdout, stderr } = await execWithInput(
      this.context.cluster,
      ["-n", namespace, ...args],
      options,
    );
    signal?.throwIfAborted();
    if (code !== 0) throw new Error(`kubectl ${args[0] ?? ""}: ${stderr.trim()}`);
    return stdout.trim();
  }

  /** The pods or the claims of a cluster. */
  public list(resource: string, cluster: string): Promise<readonly JsonObject[]> {
    return this.context.cluster.list(pathOf("v1", resource), {
      labelSelector: `cnpg.io/cluster=${cluster}`,
    });
  }

  public async create(...objects: readonly PlannedObject[]): Promise<void> {
    for (const object of objects) {
      this.signal?.throwIfAborted();
      const resource = `${object.kind.toLowerCase().replace(/y$/, "ie")}s`;
      await this.context.cluster.create(pathOf(object.apiVersion, resource), object as JsonObject);
    }
  }

  /** Runs statements in a primary, each in its own transaction. @returns the rows */
  public async sql(cluster: string, statements: readonly string[], database = "postgres") {
    const psql = inPrimary(cluster, "psql", "-qAt", "-v", "ON_ERROR_STOP=1", "-d", database);
    // Otherwise the superuser would run an application's functions and views in place of those of PostgreSQL.
    const script = ["SET search_path = pg_catalog", ...statements].map(
      (statement) => `${statement};\n`,
    );
    const output = await this.kubectl(psql, script.join(""));
    return output.split("\n").filter((row) => row !== "");
  }

  /** The present moment in ISO 8601, by the clock of a primary's commits. */
  public async now(cluster: string): Promise<string> {
    const now = "SELECT floor(extract(epoch FROM now()) * 1000)";
    return new Date(Number(await this.sql(cluster, [now]))).toISOString();
  }

  /** @returns whether `isDone` became true in time */
  public waitFor(
    what: string,
    isDone: () => Promise<boolean>,
    more: Partial<WaitOptions> = {},
  ): Promise<boolean> {
    const options = { what, seconds: Infinity, pollSeconds: 2, signal: this.signal, ...more };
    return this.context.wait
      .until(async () => (await isDone()) || new NotYet(), options)
      .catch((error: unknown) => {
        if (error instanceof WaitTimeoutError) return false;
        throw error;
      });
  }
}
