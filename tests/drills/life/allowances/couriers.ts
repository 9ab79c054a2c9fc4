import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { stringify } from "yaml";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import type { Cluster } from "../../grounds/cluster/cluster";
import { fetchNow, kustomization, stateOf } from "../../grounds/realNode/gitops/flux";
import type { GitServer } from "../../grounds/realNode/gitops/gitServer";
import type { DrillContext } from "../../harness/drill";
import { converse } from "../../harness/hybrid";
import type { Owner } from "../../harness/owner";

/** Undefined if the cluster has accepted the object. */
export type Refusal = string | undefined;

/** The real programs that bring an object into the cluster. */
export class Couriers {
  readonly #kubeconfig: string;
  /** What Flux has applied, by name. It prunes an object that leaves the repository. */
  readonly #repository = new Map<string, ApiObject>();
  #charts = 0;

  public constructor(
    private readonly context: DrillContext,
    private readonly cluster: Cluster,
    private readonly owner: Owner,
    private readonly server: GitServer,
  ) {
    this.#kubeconfig = path.join(context.stage.lab.directory, "allowances.kubeconfig");
    writeFileSync(this.#kubeconfig, cluster.adminKubeconfig(), { mode: 0o600 });
  }

  async #run(words: readonly string[], input = ""): Promise<Refusal> {
    const variables = { KUBECONFIG: this.#kubeconfig };
    const { signal } = this.context.stage;
    const { code, output } = await converse(words, {
      env: this.owner.env,
      variables,
      input,
      signal,
    });
    return code === 0 ? undefined : output;
  }

  public kubectl(object: ApiObject): Promise<Refusal> {
    return this.#run(["kubectl", "apply", "--filename=-"], JSON.stringify(object));
  }

  /** Installs a chart that has only this object. */
  public helm(object: ApiObject): Promise<Refusal> {
    const name = `chart-${(this.#charts += 1)}`;
    const folder = path.join(this.context.stage.lab.directory, "charts", name);
    mkdirSync(path.join(folder, "templates"), { recursive: true });
    const chart = { apiVersion: "v2", name, version: "1.0.0" };
    writeFileSync(path.join(folder, "Chart.yaml"), stringify(chart));
    writeFileSync(path.join(folder, "templates", "object.yaml"), stringify(object));
    return this.#run(["helm", "install", name, folder, "--namespace=default"]);
  }

  /** Commits the object. A refused object leaves the repository again, or Flux would send it at a later time. */
  public async flux(object: ApiObject): Promise<Refusal> {
    this.#repository.set(object.metadata.name, object);
    const refusal = await this.#push();
    if (refusal !== undefined) await this.withdraw([object.metadata.name]);
    return refusal;
  }

  /** Removes those of these objects from the repository that are in it. */
  public async withdraw(names: readonly string[]): Promise<void> {
    if (!names.some((name) => this.#repository.has(name))) return;
    for (const name of names) this.#repository.delete(name);
    this.context.check("Flux applies the commit without them", await this.#push(), undefined);
  }

  async #push(): Promise<Refusal> {
    const client = this.cluster.client();
    const files = [...this.#repository].map(
      ([name, object]) => [`cluster/${name}.yaml`, stringify(object)] as const,
    );
    const revision = await this.server.commit(Object.fromEntries(files));
    await fetchNow(client);
    let state = "";
    await this.context.eventually("Flux has tried the commit", true, async () => {
      state = await stateOf(client, kustomization("hybrid"), revision);
      return (
        state.startsWith("False: ") || state === `True: Applied revision: ${revision}` || state
      );
    });
    return state.startsWith("True: ") ? undefined : state;
  }
}
