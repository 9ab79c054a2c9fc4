import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { encryptionSaltOf } from "../../../simulation/engine/dummyStack";
import { encryptSecrets } from "../../../simulation/engine/encryptSecrets";
import { Search, type Secret } from "../../support/secretsSearch";
import type { DrillContext } from "../harness/drill";
import { requireEnd } from "../harness/hybrid";
import { type Owner, stack } from "../harness/owner";
import type { Document } from "yaml";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { nameOfUrn } from "../../../base/pulumi/urn";
import { up } from "../grounds/cluster/home";

/* A different marker in each setting that takes an encrypted value. */

/** An end that YAML, JSON, shells and Kubernetes quote. */
const awkward = ` it's "$$" \\ é`;

const places = ["env", "args", "command", "files", "templates", "sidecar", "secrets"] as const;
const overrides = ["helmValues", "helmValues in a list", "talosPatches"] as const;
type Place = (typeof places | typeof overrides)[number];

const laterText = "at-first-in-clear";

/** Writes the values that are in clear in the first deployment. */
function writeLater(file: Document, write: (text: string) => unknown): void {
  const values = [
    [["hybrid:apps", 1, "env"], { LICENCE: write(laterText) }],
    [["hybrid:apps", 1, "files"], { "/etc/later/licence": write(`${laterText} too`) }],
    [["hybrid:helmValues", "cilium"], { podLabels: { later: write(laterText) } }],
    [["hybrid:talosPatches", "worker"], [{ machine: { env: { LATER: write(laterText) } } }]],
  ] as const;
  for (const [keys, value] of values) file.setIn(["config", ...keys], file.createNode(value));
}

export class PlantedSettings {
  public readonly markers: readonly Secret[] = [...places, ...overrides].map((name) => ({
    name,
    text: randomUUID(),
  }));

  public constructor(
    private readonly context: DrillContext,
    private readonly owner: Owner,
  ) {}

  #encrypted(text: string): unknown {
    const file = readFileSync(this.context.stage.lab.forOperators.configFile, "utf8");
    return encryptSecrets([["value", text]], encryptionSaltOf(file) ?? "")["value"];
  }

  #at(place: Place): unknown {
    const { text = "" } = this.markers.find(({ name }) => name === place) ?? {};
    return this.#encrypted(text + awkward);
  }

  /** Deploys the cluster with plain Pulumi. Some values are still in clear. */
  public async deploy(): Promise<void> {
    const notes = {
      name: "notes",
      image: "ghcr.io/me/notes:1.0.0",
      site: "home",
      env: { LICENCE: this.#at("env") },
      command: ["/notes", this.#at("command")],
      args: ["--licence", this.#at("args")],
      files: { "/etc/notes/licence": this.#at("files") },
      templates: { "/etc/notes/filled": this.#at("templates") },
      secrets: { STORED: { config: "stored" } },
      containers: [
        { name: "relay", image: "ghcr.io/me/relay:1.0.0", env: { PEER: this.#at("sidecar") } },
      ],
    };
    const later = { name: "later", image: "ghcr.io/me/later:1.0.0", site: "home" };
    const auth = { username: "me", password: this.#at("talosPatches") };
    const sections = {
      "apps:stored": this.#at("secrets"),
      "hybrid:apps": [notes, later],
      "hybrid:helmValues": {
        "cert-manager": {
          https_proxy: this.#at("helmValues"),
          extraEnv: [{ name: "PEER", value: this.#at("helmValues in a list") }],
        },
      },
      "hybrid:talosPatches": {
        controlplane: [
          { machine: { registries: { config: { "registry.example.net": { auth } } } } },
        ],
      },
    };
    this.owner.edit((file) => {
      for (const [key, value] of Object.entries(sections))
        file.setIn(["config", key], file.createNode(value));
      writeLater(file, (text) => text);
    });
    const command = `pulumi up --stack ${stack} --yes --skip-preview --diff --policy-pack policies`;
    requireEnd(this.context, await this.owner.shell(command, {}), 0, "[secret]");
    this.#checkTemporaryFolder("plain Pulumi");
  }

  /** Encrypts the other values, and gives `notes` a new version. */
  public async update(): Promise<void> {
    const { context, owner } = this;
    requireEnd(context, await owner.hybrid(["credentials", "--stack", stack]), 0);
    const before = await this.#running();
    context.check("pods of 'later'", before.pods.length, 1);
    owner.edit((file) => {
      file.setIn(["config", "hybrid:apps", 0, "image"], "ghcr.io/me/notes:1.1.0");
      writeLater(file, (text) => this.#encrypted(text));
    });
    const end = await owner.hybrid(up(true));
    context.measure("its output", `\n${end.output}`);
    requireEnd(context, end, 0, "1.0.0 → 1.1.0");
    context.check("the encryption changes no pod, release or node", await this.#running(), before);
    const { stdout } = await context.stage.lab.cli.run(["stack", "export"]);
    context.check("the state has a value that was in clear", stdout.includes(laterText), false);
    requireEnd(context, await owner.hybrid(["render", "--stack", stack]), 0);
    this.#checkTemporaryFolder("hybrid");
    const live = await owner.shell("kubectl get deploy,cm,secret -n notes -o json >live.json", {});
    requireEnd(context, live, 0);
    const content = readFileSync(path.join(owner.project, "live.json"));
    const found = new Search(this.markers).namesIn(content);
    context.check("the cluster has the markers of the application", found, places);
    await owner.shell(
      "rm -f live.json kubeconfig talosconfig keys/*.kubeconfig keys/*.talosconfig",
      {},
    );
    owner.edit((file) => file.deleteIn(["config", "apps:stored"]));
  }

  /** The pods of `later`, and the last update of each release and machine config. */
  async #running(): Promise<{ readonly pods: readonly string[]; readonly updates: object }> {
    const { stdout } = await this.owner.shell("kubectl get pods -n later -o name", {});
    const { resources } = (await this.context.stage.lab.cli.state()).deployment;
    const types: readonly string[] = [resourceType.release, resourceType.configurationApply];
    return {
      pods: stdout.split("\n").filter(Boolean),
      updates: resources
        .filter(({ type }) => types.includes(type))
        .map(({ urn, modified }) => `${nameOfUrn(urn)} ${modified}`)
        .toSorted(),
    };
  }

  #checkTemporaryFolder(program: string): void {
    const names = readdirSync(this.owner.env["TMPDIR"] ?? "");
    const left = names.filter((name) => /^(kubeconfig\d|hybrid-)/.test(name));
    this.context.check(`${program} leaves no key in the temporary folder`, left, []);
  }
}
