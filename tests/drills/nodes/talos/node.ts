import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse, parseDocument } from "yaml";
import { nodeConfiguration } from "../../../../cli/deploy/render/nodeConfiguration";
import {
  clientCertificate,
  type ClientCredentials,
} from "../../../../components/shared/certificates/clientCertificate";
import {
  administratorCredentials,
  authorityOf,
  type ClientAuthorities,
} from "../../../../components/shared/certificates/credentials";
import { validFor } from "../../../../components/shared/certificates/validity";
import { apiUrl } from "../../../../components/shared/certificates/kubeconfig";
import { serializeDocument } from "../../../../components/talosNode/machineConfig/document";
import { talosconfig } from "../../../../components/shared/certificates/talosconfig";
import { type JsonObject, objectAt, textAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import type { HomeNodeSettings, Settings } from "../../../../config/sections/settings";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { generatorContract } from "../../../../config/model/nodes/talosLibrary";
import { generateConfiguration, generateSecrets } from "../../../../simulation/talos/talosctl";
import { readyTimeoutSeconds } from "../../grounds/daemons/timeouts";
import { runCommands } from "../../harness/runbooks/runCommands";
import { network } from "../../grounds/qemu/router";
import { mirrorDocument } from "./lan";
import { talosRelease, talosToolDirectory } from "./programs";

const daySeconds = 86_400;

/** An example's stack file, with the drill's LAN and Talos. */
export function exampleStackFile(name: string): string {
  const example = readFileSync(path.join(root, "examples", `Pulumi.${name}.yaml`), "utf8");
  const file = parseDocument(example.replaceAll("192.168.1", network));
  file.setIn(["config", "hybrid:cluster", "talosVersion"], talosRelease());
  return file.toString();
}

/** The first node of a stack file, by default the example `one-vm`, as its owner and the program reach it. */
export class TalosNode {
  public readonly settings: HomeNodeSettings;

  private constructor(
    public readonly directory: string,
    private readonly stack: Settings,
    private readonly secrets: string,
    public readonly authorities: ClientAuthorities,
    /** The credentials of the gate. */
    public readonly reader: ClientCredentials,
    /** The credentials of the machine config's hooks. */
    public readonly administrator: ClientCredentials,
  ) {
    this.settings = stack.nodes[0] as HomeNodeSettings;
  }

  /** @param edit changes the stack file */
  public static async create(
    directory: string,
    edit = (text: string): string => text,
  ): Promise<TalosNode> {
    const stack = parseSettings(edit(exampleStackFile("one-vm")), "one-vm");
    const secrets = await generateSecrets(generatorContract);
    const certs = objectAt(parse(secrets) as JsonObject, "certs");
    const pair = (name: string) => ({
      cert: textAt(certs, name, "crt"),
      key: textAt(certs, name, "key"),
    });
    const authorities = { os: pair("os"), k8s: pair("k8s") };
    const client = (role: string): Promise<ClientCredentials> =>
      clientCertificate(
        authorityOf("talos", authorities),
        `O=os:${role},CN=hybrid-gate`,
        validFor(daySeconds),
      );
    const administrator = await administratorCredentials("talos", authorities, new Date());
    const node = new TalosNode(
      directory,
      stack,
      secrets,
      authorities,
      await client("reader"),
      await client("admin"),
    );
    const nodes = [node.settings.address];
    mkdirSync(directory, { recursive: true });
    writeFileSync(
      `${directory}/talosconfig`,
      talosconfig({ clusterName: stack.cluster.name, endpoints: nodes, nodes }, administrator),
    );
    return node;
  }

  /** The same node with another stack file. */
  public withStack(text: string): TalosNode {
    const { directory, secrets, authorities, reader, administrator } = this;
    return new TalosNode(
      directory,
      parseSettings(text, "machine"),
      secrets,
      authorities,
      reader,
      administrator,
    );
  }

  /** Runs commands with the variables of docs/runbooks/etcd.md. */
  public run(commands: string): Promise<string> {
    const variables = {
      PATH: [talosToolDirectory, process.env["PATH"]].join(path.delimiter),
      no_proxy: "*",
      NO_PROXY: "*",
      TALOSCONFIG: `${this.directory}/talosconfig`,
      NODE_ADDRESS: this.settings.address,
      FIRST: this.settings.address,
      WORK: this.directory,
    };
    const bounded = `talosctl() { timeout ${readyTimeoutSeconds} talosctl "$@"; }`;
    return runCommands(`${bounded}\n${commands}`, variables);
  }

  /** Applies the rendered machine config, with more patches. */
  public async apply(flags: string, patches: readonly object[] = []): Promise<void> {
    const { name: clusterName, kubernetesVersion } = this.stack.cluster;
    const configuration = await generateConfiguration({
      clusterName,
      endpoint: apiUrl(this.settings),
      secrets: this.secrets,
      role: this.settings.role,
      talosVersion: generatorContract,
      kubernetesVersion,
      hasDocs: false,
      hasExamples: false,
      patches: [
        ...nodeConfiguration(this.stack, this.settings).split(/^---\n/m),
        ...[mirrorDocument, ...patches].map(serializeDocument),
      ],
    });
    writeFileSync(`${this.directory}/config.yaml`, configuration);
    await this.run(
      `talosctl --nodes "$NODE_ADDRESS" apply-config --file "$WORK/config.yaml" ${flags}`,
    );
  }

  /** The `spec` of one of Talos's resources. */
  public async get(type: string, id: string): Promise<JsonObject> {
    const resource = await this.run(`talosctl get ${type} ${id} --output json`);
    return objectAt(JSON.parse(resource) as JsonObject, "spec");
  }
}
