import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { conditionOf, qualifiedName } from "../../../../cli/stack/cluster/objects";
import { passphraseFile } from "../../../../cli/stack/passphrase";
import { textAt } from "../../../../base/json";
import { fieldOf, objectsOf } from "../../grounds/cluster/estate";
import type { DrillContext } from "../../harness/drill";
import { type Owner, stack, type Typed } from "../../harness/owner";
import { blocksOf, stepOf } from "../../harness/runbooks/page";
import type { Variables } from "../../harness/runbooks/runCommands";

const sealingBlockOf = (page: string): string =>
  blocksOf(`../${page}`).find(({ content }) => content.includes("kubeseal"))?.content ?? "false";

/** An owner and the tenant alice, who type what the manual shows. */
export class Sealing {
  public constructor(
    private readonly context: DrillContext,
    public readonly owner: Owner,
  ) {}

  /** Plain Pulumi would ask for the passphrase. */
  public attempt(commands: string, values: Variables = {}, input?: string): Promise<Typed> {
    const PULUMI_CONFIG_PASSPHRASE_FILE = passphraseFile(this.owner.project, stack);
    return this.owner.shell(
      commands,
      { STACK: stack, PULUMI_CONFIG_PASSPHRASE_FILE, ...values },
      input,
    );
  }

  /** @returns the standard output @throws Error if a command fails */
  public async type(commands: string, values?: Variables, input?: string): Promise<string> {
    const { code, stdout, output } = await this.attempt(commands, values, input);
    if (code !== 0) throw new Error(`${commands}\nexit code ${code}\n${output}`);
    return stdout;
  }

  /** The commands of a step of the runbook. */
  public step(name: string): string {
    this.context.runSteps.add(`sealed-secrets#${name}`);
    return stepOf(`sealed-secrets#${name}`);
  }

  /** Seals `files/login` with the certificate of the stack file, which it writes to `sealing.crt`. @returns the manifest */
  public async sealForOwner(password: string): Promise<string> {
    mkdirSync(this.#path("apps"), { recursive: true });
    writeFileSync(this.#path("password"), password);
    await this.type(sealingBlockOf("features/gitops.md"));
    return this.read("apps/login.yaml");
  }

  /** Seals `tenant-alice/web` with `sealing.crt`. @returns the manifest */
  public sealForTenant(token: string): Promise<string> {
    writeFileSync(this.#path("token"), token);
    return this.type(sealingBlockOf("features/tenants.md#your-namespace"));
  }

  public async apply(manifest: string): Promise<void> {
    const isOfTenant = manifest.includes("namespace: tenant-alice");
    await this.type(
      `kubectl apply -f - ${isOfTenant ? "--as alice --as-group oidc:alice" : ""}`,
      {},
      manifest,
    );
  }

  /** The quota of a new cluster counts SealedSecrets only after five minutes, or after a change of its limits. */
  public async recountQuota(): Promise<boolean> {
    const quota = "resourcequota hybrid-tenant --namespace tenant-alice";
    for (const limit of ['"0"', "null"])
      await this.type(
        `kubectl patch ${quota} --patch '{"spec": {"hard": {"count/podtemplates": ${limit}}}}'`,
      );
    await sleep(2_000);
    return (await this.type(`kubectl get ${quota} --output jsonpath={.status.used}`)).includes(
      "sealedsecrets",
    );
  }

  public read(file: string): string {
    return readFileSync(this.#path(file), "utf8");
  }

  /** @param secret with its namespace */
  public async valueOf(secret: string, key: string): Promise<string> {
    return atob(await fieldOf(this.owner, "Secret", secret, "data", key));
  }

  /** The SealedSecrets that the controller has failed to open. */
  public async unopened(): Promise<readonly string[]> {
    const all = await objectsOf(this.owner, "SealedSecret", "bitnami.com/v1alpha1");
    return all
      .filter((object) => textAt(conditionOf(object, "Synced"), "status") === "False")
      .map(qualifiedName);
  }

  public async keyCount(): Promise<number> {
    const names = (await objectsOf(this.owner, "Secret")).map(qualifiedName);
    return names.filter((name) => name.startsWith("kube-system/sealed-secrets-key")).length;
  }

  #path(file: string): string {
    return path.join(this.owner.project, file);
  }
}
