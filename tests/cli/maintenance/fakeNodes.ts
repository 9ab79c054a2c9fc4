import { writeFileSync } from "node:fs";
import { defaultVersions } from "../../../catalog/images";
import { type NodeContext, openNodes } from "../../../cli/deploy/nodes/context";
import { extended, type StackContext } from "../../../cli/stack/context";
import { openContext } from "../../../cli/stack/openContext";
import { nodeInstaller } from "../../../components/talosNode/machineConfig/installer";
import { textAt } from "../../../base/json";
import type { StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { NodeSettings } from "../../../config/sections/settings";
import { schematicAnnotation, schematicIdOf } from "../../../config/model/nodes/schematicId";
import { Authority } from "../../../simulation/certificates";
import { type Listener, serveMachineApi } from "../../../simulation/machineApi/server";
import { closeFakes, deployedProject, FakeCluster, fakeStackFile } from "../../support/fakeCluster";
import { stackListText, stateText } from "../../support/fakePulumi";
import {
  type CommandInput,
  type CommandResult,
  fakeMachine,
  type FakeProgram,
  type MachineInput,
  runHybrid,
} from "../../support/runHybrid";
import { homeNode, merged, settings, vpsNode } from "../../support/settings";

export const controlPlane = vpsNode({ name: "cp" });
export const worker = homeNode({ name: "worker" });
export const deployed = { talosVersion: "v1.13.8", kubernetesVersion: defaultVersions.kubernetes };

interface Image {
  readonly version: string;
  readonly schematic: string;
}

/** What Talos knows of one node. */
export interface FakeMachineState {
  readonly name: string;
  readonly address: string;
  boot: number;
  running: Image;
  /** The image of the next boot. */
  installed: Image;
  /** Whether the next boot ignores an installation. */
  fallsBack?: boolean;
  /** Whether the Node keeps the status of the first boot. */
  hasOldStatus?: boolean;
  stage: string;
  talosApi?: Listener;
}

const cleanUps: (() => unknown)[] = [];

/** For `afterEach`. */
export async function closeFakeNodes(): Promise<void> {
  closeFakes();
  await Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp()));
}

/** Pulumi with this state, whose preview has no change. */
export const pulumiWith =
  (resources: readonly StateResource[]): Exclude<FakeProgram, "real"> =>
  (args, { stdio }) => {
    if (args.includes("--save-plan")) {
      writeFileSync((stdio as readonly number[])[1] ?? "", '{"steps": [], "changeSummary": {}}');
      writeFileSync(args[args.indexOf("--save-plan") + 1] ?? "", "{}");
    }
    if (args.includes("--import-file")) writeFileSync(args.at(-1) ?? "", "{}");
    const texts = Object.entries({
      whoami: '{"url": "s3://state"}',
      "stack ls": stackListText([{ name: "main" }]),
      "stack output": "{}",
      "stack export": stateText(resources),
      config: "{}",
      preview: "{}",
    });
    return { stdout: texts.find(([words]) => args.join(" ").startsWith(words))?.[1] ?? "" };
  };

const ready = { conditions: [{ type: "Ready", status: "True" }] };

/** A healthy stack `main` on a fake cluster: the Talos API of its nodes, and the programs that change them. */
export class FakeNodes {
  /** What a command has changed, in its order. */
  public readonly actions: string[] = [];
  readonly #machines: FakeMachineState[] = [];
  public readonly resources: StateResource[] = [];
  public talosctlVersion: string = defaultVersions.talos;
  /** The command of talosctl that fails. */
  public failing = "";
  /** The resources `Affiliates` of each node. */
  public affiliates: Record<string, { nodename: string }> | undefined;
  #heartbeat = 0;

  private constructor(
    public readonly cluster: FakeCluster,
    public readonly directory: string,
  ) {}

  /** @param overrides of the stack file, whose first node is the control plane */
  public static async start(
    overrides: object = {},
    nodes: readonly NodeSettings[] = [controlPlane, worker],
  ): Promise<FakeNodes> {
    const cluster = await FakeCluster.start({ controlPlanes: [controlPlane.name] });
    const base = { nodes, cluster: { ...deployed, gate: { settleSeconds: 0 } } };
    const sections = { ...(merged(base, overrides) as object), inference: undefined };
    const file = fakeStackFile({ dns: undefined, ...sections });
    const fake = new FakeNodes(cluster, deployedProject(cluster, file));
    const first = cluster.controlPlanes[0]?.address ?? "";
    const type = resourceType.hybridCluster;
    const secrets = cluster.resources.filter((one) => one.type !== resourceType.talosNode);
    fake.resources.push(...secrets, { urn: type, type, inputs: { cluster: deployed } });
    for (const [index, node] of nodes.entries()) {
      const schematic = schematicIdOf(nodeInstaller(settings(), node));
      await fake.#add(node, first.replace(/\d+$/, `${index + 1}`), schematic);
    }
    for (const name of ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]) {
      const containers = [{ image: `${name}:${deployed.kubernetesVersion}` }];
      cluster.set(`/api/v1/namespaces/kube-system/pods/${name}-${controlPlane.name}`, {
        metadata: { ownerReferences: [{ kind: "Node", controller: true }] },
        spec: { nodeName: controlPlane.name, containers },
        status: ready,
      });
    }
    cluster.afterChange = ({ body = {} }, path) => {
      if (path.includes("/nodes/") && JSON.stringify(body).includes('"unschedulable":null'))
        fake.actions.push("uncordon");
      if (textAt(body, "data", "progress").includes("bootId")) fake.actions.push("record");
    };
    return fake;
  }

  /** @param key its name or its address */
  public machine(key: string): FakeMachineState {
    const found = this.#machines.find(({ name, address }) => [name, address].includes(key));
    if (found === undefined) throw new Error(`no machine ${key}`);
    return found;
  }

  /** Gives a Node the status of its machine. */
  public report(name: string): void {
    const { boot, running, hasOldStatus } = this.machine(name);
    const nodeInfo = {
      osImage: `Talos (${running.version})`,
      bootID: `${hasOldStatus ? 1 : boot}`,
      kubeletVersion: deployed.kubernetesVersion,
    };
    this.cluster.set(`/api/v1/nodes/${name}`, {
      metadata: { annotations: { [schematicAnnotation]: running.schematic } },
      status: { ...ready, nodeInfo },
    });
  }

  /** Renews the lease of the worker's kubelet. */
  public readonly beat = (): void => {
    const path = `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${worker.name}`;
    this.cluster.set(path, { spec: { renewTime: `${++this.#heartbeat}` } });
  };

  public readonly programs: Record<string, FakeProgram> = {
    pulumi: (args, options) => {
      if (args[0] === "up") this.actions.push(args.includes("--replace") ? "replace" : "deploy");
      return pulumiWith(this.resources)(args, options);
    },
    kubectl: ([command = ""]) => {
      this.actions.push(command);
      return {};
    },
    talosctl: async (args) => {
      if (args[0] === this.failing) return { code: 1, stderr: "disk error" };
      if (args.includes("--client")) return { stdout: `Client:\nTalos ${this.talosctlVersion}\n` };
      return { stdout: await this.#talosctl(this.machine(args.at(-1) ?? ""), args) };
    },
  };

  public hybrid(line: string, given: Partial<CommandInput> = {}): Promise<CommandResult> {
    return runHybrid(line, { directory: this.directory, programs: this.programs, ...given });
  }

  /** For a test of one step. */
  public open(parts: Partial<StackContext> = {}, given: MachineInput = {}): Promise<NodeContext> {
    const machine = fakeMachine({ programs: this.programs, ...given });
    const request = {
      directory: this.directory,
      stack: "main",
      interruption: new AbortController().signal,
      atEnd: (cleanUp: () => void) => void cleanUps.push(cleanUp),
    };
    return openNodes(extended(openContext(request, machine), parts) as StackContext, "hybrid it");
  }

  async #add(
    { name, site, role }: NodeSettings,
    address: string,
    schematic: string,
  ): Promise<void> {
    const image = { version: deployed.talosVersion, schematic };
    const machine = { name, address, boot: 1, running: image, installed: image, stage: "running" };
    const authority = new Authority(this.cluster.secrets.certs.os);
    const signed = await authority.sign({ subject: "CN=apid", names: [address] });
    const [cert, key] = [signed.certificatePem, signed.privateKeyPem];
    const members = name === controlPlane.name ? [{ id: "1", name, address }] : undefined;
    const talosApi = await serveMachineApi(
      address,
      { ca: authority.certificatePem, cert, key },
      () => members,
      undefined,
      {
        stage: () => this.machine(name).stage,
        hardware: (_, type) => (type.startsWith("Affiliates.") ? this.affiliates : undefined),
      },
    );
    cleanUps.push(talosApi.close);
    this.#machines.push({ ...machine, talosApi });
    const type = resourceType.talosNode;
    this.resources.push({
      urn: `${type}::${name}`,
      type,
      outputs: { hostname: name, address, site, role },
    });
    this.report(name);
  }

  async #talosctl(machine: FakeMachineState, args: readonly string[]): Promise<string> {
    const [command = ""] = args;
    const { running } = machine;
    if (command === "read") return `${machine.boot}`;
    if (command === "version") return `Server:\n Tag: ${running.version}`;
    if (command === "get") {
      const extensions = [
        { name: "qemu-guest-agent", version: "10.1.0" },
        { name: "schematic", version: running.schematic },
      ].map((metadata) => JSON.stringify({ spec: { metadata } }, null, 4));
      return ["WARNING: the server is older than the client", ...extensions].join("\n");
    }
    this.actions.push(command);
    if (command === "reset") await machine.talosApi?.close();
    if (command === "upgrade" && !machine.fallsBack) {
      const [, schematic = "", version = ""] = /(\w+):(\S+)$/.exec(args[2] ?? "") ?? [];
      machine.installed = { version, schematic };
    }
    if (command === "reboot" || (command === "upgrade" && !args.includes("--no-reboot"))) {
      Object.assign(machine, { boot: machine.boot + 1, running: machine.installed });
      this.report(machine.name);
    }
    return "";
  }
}
