import { randomBytes } from "node:crypto";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { nodeConfiguration } from "../../cli/deploy/render/nodeConfiguration";
import {
  administratorCredentials,
  type ClientAuthorities,
} from "../../components/certificates/credentials";
import { kubeconfig } from "../../components/kubeconfig";
import { kubePrismUrl } from "../../components/talos/cluster";
import { serializeDocument } from "../../components/talos/document";
import { talosconfig } from "../../components/talosconfig";
import { ageKeyPair } from "../../config/backups/ageIdentity";
import { type JsonObject, textAt } from "../../config/json";
import { generatorContract } from "../../config/planning/talosLibrary";
import { run } from "../../config/processes";
import type { Settings } from "../../config/schema";
import { parseSettings } from "../../config/stackSettings";
import { generateConfiguration, generateSecrets } from "../../simulation/talos/talosctl";
import { programOf } from "../daemons/prerequisites";
import type { DaemonStage } from "../daemons/run";
import { requestTimeoutSeconds } from "../daemons/timeouts";
import { ApiClient } from "../kubernetes/apiClient";
import type { Cgroup } from "../realNode/cgroups";
import { createBridge } from "../realNode/network";
import { mirrorDocuments, serveImages } from "./images";
import { collectPrograms, TalosContainer, workDirectory } from "./node";

const localPath = { apiVersion: "v1alpha1", kind: "UserVolumeConfig", name: "local-path" };

/** All that differs from the rendered machine config. docs/development/talos-drill.md has the reasons. */
const containerPatches: readonly object[] = [
  ...mirrorDocuments,
  {
    machine: {
      kubelet: {
        extraConfig: { featureGates: { KubeletInUserNamespace: true }, failCgroupV1: false },
      },
    },
    cluster: { coreDNS: { disabled: true } },
  },
  { ...localPath, $patch: "delete" },
  { ...localPath, volumeType: "directory" },
];

const variables = {
  HOME: workDirectory,
  KUBECONFIG: `${workDirectory}/kubeconfig`,
  TALOSCONFIG: `${workDirectory}/talosconfig`,
};

/** @returns both streams @throws Error if the program fails */
async function command(name: string, args: readonly string[]): Promise<string> {
  const options = { env: variables, timeoutSeconds: requestTimeoutSeconds };
  const { code, output } = await run(programOf(name), args, options);
  if (code !== 0) throw new Error(`${name} ${args.join(" ")}: exit code ${code}: ${output}`);
  return output.trim();
}

/** The nodes of `stack.yaml`, their LAN, and the owner's clients. It ends with the drill's namespaces. */
export class TalosCluster implements DaemonStage {
  public readonly signal = new AbortController().signal;
  public readonly client: ApiClient;
  public readonly controlPlanes: readonly TalosContainer[];

  private constructor(
    public readonly settings: Settings,
    /** In the order of the stack file. */
    public readonly nodes: readonly [TalosContainer, ...TalosContainer[]],
    private readonly secrets: string,
    public readonly authorities: ClientAuthorities,
    /** Decrypts the snapshots of etcd. */
    public readonly ageIdentity: string,
  ) {
    this.client = ApiClient.fromKubeconfig(readFileSync(variables.KUBECONFIG, "utf8"));
    this.controlPlanes = nodes.filter((_, at) => settings.nodes[at]?.role === "controlplane");
  }

  /** No node runs yet. */
  public static async open(cgroups: readonly Cgroup[]): Promise<TalosCluster> {
    const { identity, recipient } = ageKeyPair(randomBytes(32).toString("hex"));
    const text = readFileSync(path.join(__dirname, "stack.yaml"), "utf8");
    const settings = parseSettings(text.replace("RECIPIENT", recipient), "drill");
    const nodeCount = settings.nodes.length;
    // On a busy machine, the nodes together would otherwise get the share of one process.
    for (const { controllers, directory } of cgroups) {
      if (!controllers.split(",").includes("cpu")) continue;
      writeFileSync(`${directory}/cpu.shares`, String(nodeCount * 1_024));
    }
    await createBridge(nodeCount);
    await collectPrograms();
    await serveImages();
    const nodes = (await Promise.all(
      settings.nodes.map(({ name }, index) =>
        TalosContainer.create({ name, index, nodeCount, cgroups }),
      ),
    )) as [TalosContainer];

    const secrets = await generateSecrets(generatorContract);
    const pair = (name: string): ClientAuthorities["os"] => ({
      cert: textAt(parse(secrets) as JsonObject, "certs", name, "crt"),
      key: textAt(parse(secrets) as JsonObject, "certs", name, "key"),
    });
    const authorities = { os: pair("os"), k8s: pair("k8s") };
    const [talos, kubernetes] = await Promise.all([
      administratorCredentials("talos", authorities, new Date()),
      administratorCredentials("kubernetes", authorities, new Date()),
    ]);
    const clusterName = settings.cluster.name;
    const noTargets = { clusterName, endpoints: [], nodes: [] };
    writeFileSync(variables.TALOSCONFIG, talosconfig(noTargets, talos));
    writeFileSync(variables.KUBECONFIG, kubeconfig(clusterName, [nodes[0]], kubernetes));
    return new TalosCluster(settings, nodes, secrets, authorities, identity);
  }

  public talosctl({ address }: TalosContainer, ...args: readonly string[]): Promise<string> {
    return command("talosctl", ["--endpoints", address, "--nodes", address, ...args]);
  }

  public kubectl(...args: readonly string[]): Promise<string> {
    return command("kubectl", args);
  }

  /** Applies the rendered machine config, with more patches. @returns the output of `talosctl` */
  public async apply(
    node: TalosContainer,
    patches: readonly object[],
    ...flags: readonly string[]
  ): Promise<string> {
    const { settings, secrets } = this;
    const own = settings.nodes.find(({ name }) => name === node.name);
    if (own === undefined) throw new Error(`${node.name}: not in stack.yaml`);
    const configuration = await generateConfiguration({
      clusterName: settings.cluster.name,
      endpoint: kubePrismUrl,
      secrets,
      role: own.role,
      talosVersion: generatorContract,
      kubernetesVersion: settings.cluster.kubernetesVersion,
      hasDocs: false,
      hasExamples: false,
      patches: [
        ...nodeConfiguration(settings, own).split(/^---\n/m),
        ...[...containerPatches, ...patches].map(serializeDocument),
      ],
    });
    const file = `${workDirectory}/${node.name}.yaml`;
    writeFileSync(file, configuration);
    return this.talosctl(node, "apply-config", "--file", file, ...flags);
  }

  /** Pods, warnings, and the end of each console. */
  public async diagnosis(): Promise<string> {
    const lists = ["nodes,pods --output wide", "events --field-selector type=Warning"].map((list) =>
      this.kubectl("get", "--all-namespaces", ...list.split(" ")).catch(String),
    );
    const consoles = this.nodes.map(
      (node) => `==> ${node.name}\n${node.console().split("\n").slice(-15).join("\n")}`,
    );
    return [...consoles, ...(await Promise.all(lists))].join("\n");
  }

  /** Copies the logs of the nodes and their containers. */
  public keepLogs(directory: string): void {
    const options = { recursive: true, filter: (file: string) => !file.endsWith("/containers") };
    for (const node of this.nodes) {
      for (const name of ["log", "console.log"]) {
        const source = `${node.directory}/var/${name}`;
        if (existsSync(source)) cpSync(source, path.join(directory, node.name, name), options);
      }
    }
  }
}
