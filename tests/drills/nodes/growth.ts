import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import path from "node:path";
import { parse, stringify } from "yaml";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../../base/json";
import { root } from "../../../base/root";
import { etcdEvents } from "../../../simulation/talos/records";
import type { Variables } from "../harness/runbooks/runCommands";
import { clusterView } from "../../../lab/summary/clusterView";
import { Cluster } from "../grounds/cluster/cluster";
import type { DrillContext } from "../harness/drill";
import { Terminal } from "../grounds/cluster/terminal";

/** The sections of a stack file, by key. */
export type Config = JsonObject;

export const example = (name: string): Config =>
  objectAt(
    parse(readFileSync(path.join(root, "examples", `Pulumi.${name}.yaml`), "utf8")) as Json,
    "config",
  );

export const nodesOf = (config: Config): readonly JsonObject[] => objectsAt(config, "hybrid:nodes");

/** An application with a volume and a generated secret. */
export const app = (name: string, site: string): JsonObject => ({
  name,
  site,
  image: "registry.example.org/notes:1.0.0",
  port: 8080,
  user: 1_000,
  volumes: { "/data": 10 },
  secrets: { SESSION_KEY: { generate: 48 } },
});

/** Edits the stack file of a lab, and follows the runbooks and the refusals. */
export class Growth {
  #cluster: Cluster;
  readonly #firstEvent: number;

  private constructor(
    private readonly context: DrillContext,
    cluster: Cluster,
  ) {
    this.#cluster = cluster;
    this.#firstEvent = etcdEvents(context.stage.lab.world).length;
  }

  /** Deploys the stack file, unless an earlier drill has left a cluster. */
  public static async of(context: DrillContext, config: Config): Promise<Growth> {
    const { stage } = context;
    const deploy = () => stage.cluster(stage.lab.adopt(Growth.#text(config)));
    const growth = new Growth(context, await context.step("the first day", deploy));
    await growth.#reconnect();
    return growth;
  }

  static #text(config: Config): string {
    const cluster = { ...objectAt(config, "hybrid:cluster"), name: "lab" };
    return stringify({ config: { ...config, "hybrid:cluster": cluster } });
  }

  public get cluster(): Cluster {
    return this.#cluster;
  }

  public edit(config: Config): void {
    const { lab } = this.context.stage;
    lab.configure(lab.adopt(Growth.#text(config)));
  }

  /** Runs a step of a runbook. */
  public async run(step: string, values: Variables = {}): Promise<string> {
    return (await this.terminal()).run(step, values);
  }

  #terminal: Promise<Terminal> | undefined;

  /** Has the credentials of the last update. */
  public terminal(): Promise<Terminal> {
    return (this.#terminal ??= Terminal.open(this.context));
  }

  /** Expects that `pulumi up` changes nothing, and prints these texts. @returns its output */
  public async isRefused(what: string, ...texts: readonly string[]): Promise<string> {
    const { code, output } = await this.context.stage.lab.upAgain();
    const isAsExpected = code !== 0 && texts.every((text) => output.includes(text));
    if (!isAsExpected) throw new Error(`${what}: expected ${texts.join(", ")}, got ${output}`);
    const changes = output.match(/^ +[-+~]+ \d+ (created|updated|deleted|replaced)$/gm) ?? [];
    this.context.check(`${what}: refused without a change`, changes, []);
    return output;
  }

  /** Expects that `pulumi up` fails, and leaves these etcd members. */
  public async fails(members: readonly string[]): Promise<void> {
    const { code } = await this.context.stage.lab.upAgain();
    this.context.check("'pulumi up' fails", code === 0, false);
    this.context.check("the members of etcd", this.#members(), members);
  }

  /** Runs the command at the end of a refusal. */
  public async unprotect(refusal: string): Promise<void> {
    const urns = [...refusal.matchAll(/'(urn:\S+)'/g)].map(([, urn = ""]) => urn);
    const { lab } = this.context.stage;
    const { code, output } = await lab.pulumi(["state", "unprotect", "--yes", ...urns]);
    if (code !== 0) throw new Error(output);
  }

  /** Steps 1 and 2 of "Remove a node". */
  public async vacate(NODE: string, { responds = true } = {}): Promise<void> {
    for (const step of [...(responds ? ["drain"] : []), "list-volumes", "give-up-volumes"]) {
      await this.run(`replace-control-planes#${step}`, { NODE });
    }
  }

  /** Runs `hybrid up` with the overrides that it prints, deletes the removed nodes, and checks the cluster. */
  public async update(removed: readonly string[] = []): Promise<void> {
    await (await this.terminal()).deploy({ overridesGuard: true });
    if (removed.length > 0) await this.run("shrink#delete-nodes", { NODES: removed.join(" ") });
    await this.check();
  }

  /** Waits for the nodes and pods of the stack file, and checks etcd. */
  public async check(): Promise<void> {
    await this.#reconnect();
    const { context, cluster } = this;
    await context.eventually("the ready nodes", cluster.named().toSorted(), async () => {
      const { nodes } = await clusterView(cluster.client());
      return nodes.flatMap(({ name, isReady }) => (isReady ? [name] : [])).toSorted();
    });
    await context.stage.cluster();
    const controlPlanes = cluster.named(({ role }) => role === "controlplane");
    context.check("the members of etcd", this.#members(), controlPlanes.toSorted());
    const events = etcdEvents(context.stage.lab.world).slice(this.#firstEvent);
    const withoutQuorum = events.filter(({ margin }) => margin < 0);
    context.check("etcd always had a quorum", withoutQuorum, []);
  }

  /** The node of each Vault pod, in the order of the pods. */
  public async vaultNodes(): Promise<readonly string[]> {
    const pods = await this.cluster.client().list("v1", "Pod");
    return pods
      .filter(({ metadata }) => /^openbao-\d$/.test(metadata.name))
      .map((pod) => textAt(pod, "spec", "nodeName"));
  }

  /** The volume that is bound to a claim. */
  public async volumeOf(namespace: string, name: string): Promise<string> {
    const kind = "PersistentVolumeClaim";
    const claim = await this.cluster.client().get({ apiVersion: "v1", kind, namespace, name });
    const volume = textAt(claim, "spec", "volumeName");
    if (volume === "") throw new Error(`the claim ${namespace}/${name} has no volume`);
    return volume;
  }

  /** A digest of a Secret, which a failed check may print. */
  public async secretOf(namespace: string, name: string): Promise<string> {
    const reference = { apiVersion: "v1", kind: "Secret", namespace, name };
    const data = objectAt(await this.cluster.client().get(reference), "data");
    if (Object.keys(data).length === 0) throw new Error(`the Secret ${namespace}/${name} is empty`);
    return hash("sha256", JSON.stringify(data));
  }

  public async finish(): Promise<void> {
    const { code, output } = await this.context.stage.lab.upAgain("--expect-no-changes");
    this.context.check("a further 'pulumi up' changes nothing", code === 0 ? "" : output, "");
    this.cluster.close();
  }

  #members(): readonly string[] {
    return this.cluster
      .etcd()
      .members.map(({ name }) => name)
      .toSorted();
  }

  async #reconnect(): Promise<void> {
    const { lab } = this.context.stage;
    const previous = this.#cluster;
    this.#cluster = new Cluster(root, lab, await lab.outputs());
    this.#terminal = undefined;
    previous.close();
  }
}
