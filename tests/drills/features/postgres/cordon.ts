import { mkdirSync } from "node:fs";
import path from "node:path";
import { settleSites } from "../../../../cli/commands/recover/attachments";
import type { NodeContext } from "../../../../cli/deploy/nodes/context";
import { isCordoned, nameOf } from "../../../../cli/stack/cluster/objects";
import { extended } from "../../../../cli/stack/context";
import { run as runProgram, type RunResult } from "../../../../base/processes";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import { csiDrivers } from "../../../../config/model/storage/volumeClasses";
import { seconds } from "../../grounds/daemons/command";
import { nodesDirectory } from "../../grounds/realNode/node";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import type { Drill } from "../../harness/drill";
import { csiDriver } from "../../../../simulation/csiDrivers";
import { imageIdOf } from "../../../../simulation/hetzner/catalogue";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { createServer } from "../../../../simulation/hetzner/servers";
import { serveVendors } from "../../../../simulation/http/serveVendors";
import { Store } from "../../../../simulation/store";
import { hetznerAt } from "../../../support/runHybrid";
import { cloudNativePg } from "../../../../platform/features/postgres/chart";
import {
  deployUnlessPresent,
  homeNode,
  primaryNode,
  stackOf,
  stallStandby,
  startOnVps,
  withRole,
} from "./instances";
import { whileWriting, writesContinue } from "./writer";

/* The cluster, the operator and PostgreSQL are real. Hetzner is simulated, and the drill answers for Talos. */

const server = "vps-0";
const allNodes = [homeNode, server, "vps-1"];
const [volume, token] = ["pvc-shop", "drill"];
/** How long the unmount takes. The operator reacts to a cordon within seconds. */
const unmountSeconds = 30;

/** What the drill sees at the end of the cordon. */
interface DuringCordon {
  readonly cordoned: readonly string[];
  readonly primary: string;
}

const cordonedNodes = async ({ stage }: Context): Promise<readonly string[]> =>
  (await stage.client.list("v1", "Node")).filter(isCordoned).map(nameOf).toSorted();

/** A server holds a disk of which Kubernetes has no record, so the command cordons both VPS. */
async function recoverAttachments(context: Context): Promise<DuringCordon | undefined> {
  const directory = path.join(nodesDirectory, `vendors-${Date.now()}`);
  mkdirSync(directory);
  const world = new Store(directory);
  const vendors = await serveVendors(world, {
    hetznerTokens: { [token]: "read and write" },
    proxmoxTokens: [],
  });
  const cloud = new HetznerCloud(world);
  const imageId = imageIdOf(cloud, "ubuntu-24.04");
  const { id } = createServer(cloud, {
    name: server,
    imageId,
    location: "fsn1",
    serverType: "cx23",
  });
  const driver = csiDriver(world, csiDrivers.vps);
  const volumeHandle = driver?.create(volume, 10, server, "") ?? "";
  const device = driver?.attach(volumeHandle, server) ?? {};
  const spec = {
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "10Gi" },
    claimRef: { namespace: "shop", name: "data" },
    csi: { driver: csiDrivers.vps, volumeHandle },
  };
  await context.stage.client.apply(
    { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: volume }, spec },
    { manager: "drill" },
  );

  let during: DuringCordon | undefined;
  const readMounts = async (): Promise<RunResult> => {
    if (during === undefined && (await cordonedNodes(context)).length > 0) {
      await seconds(unmountSeconds);
      during = { cordoned: await cordonedNodes(context), primary: await primaryNode(context) };
    }
    return runProgram("echo", ["proc /proc proc"]);
  };
  const base = stackOf(context);
  const run: NodeContext["run"] = (program, ...rest) =>
    program === "talosctl" ? readMounts() : base.run(program, ...rest);
  const stack = extended(base, {
    run,
    command: "hybrid recover --attachments",
    hetzner: hetznerAt(vendors.hetzner, token),
    nodes: [{ name: server, address: "127.0.0.1" }],
    controlPlanes: [],
    resources: [
      { type: resourceType.talosNode, urn: server },
      {
        type: resourceType.server,
        urn: `urn::hybrid::server::${server}`,
        parent: server,
        id: `${id}`,
      },
    ],
    administrator: (): Promise<NodeContext> => Promise.resolve(stack),
  }) as unknown as NodeContext;
  try {
    context.check("exit code", await settleSites(stack, true), 0);
    context.check("the disk is attached", driver?.diskAt(server, device) !== undefined, false);
    context.check("cordoned afterwards", await cordonedNodes(context), []);
    return during;
  } finally {
    await context.stage.kubectl("delete", `persistentvolume/${volume}`);
    vendors.close();
    world.close();
  }
}

async function healthy(context: Context): Promise<void> {
  context.check("during the cordon", await recoverAttachments(context), {
    cordoned: [server, "vps-1"],
    primary: homeNode,
  });
  context.check(
    "the primary is back on a VPS",
    (await primaryNode(context)).startsWith("vps"),
    true,
  );
}

async function standbyBehind(context: Context): Promise<void> {
  const primary = await primaryNode(context);
  const standby = (await withRole(context, "replica")).find(({ node }) => node === homeNode);
  const resume = await stallStandby(context, standby?.pod ?? "");
  await writesContinue(context);
  const during = await recoverAttachments(context);
  context.check("during the cordon", during, { cordoned: allNodes, primary });
  // A switchover that the end of the cordon has started needs the standby.
  await seconds(10);
  await resume();
  await writesContinue(context);
  context.check("the primary afterwards", await primaryNode(context), primary);
}

async function withoutOperator(context: Context): Promise<void> {
  const { stage } = context;
  const operator = ["-n", cloudNativePg.namespace, "-l=app.kubernetes.io/name=cloudnative-pg"];
  const count = await stage.kubectl(
    "get",
    "deployment",
    ...operator,
    "-o=jsonpath={..spec.replicas}",
  );
  await stage.kubectl("scale", "deployment", ...operator, "--replicas=0");
  await context.eventually("pods of the operator", "", () =>
    stage.kubectl("get", "pods", ...operator, "-o=name"),
  );
  const primary = await primaryNode(context);
  const during = await recoverAttachments(context);
  context.check("during the cordon", during, { cordoned: allNodes, primary });
  await stage.kubectl("scale", "deployment", ...operator, `--replicas=${count}`);
  await stage.kubectl("rollout", "status", "deployment", ...operator, "--timeout=300s");
}

const steps = {
  "all instances are healthy": healthy,
  "the standby at home is behind": standbyBehind,
  "the operator is down": withoutOperator,
};

export const cordon: Drill<RealNodeStage> = {
  name: "cordon",
  description: "no acknowledged write is lost when 'hybrid recover --attachments' cordons both VPS",
  run: async (context) => {
    await context.step("deployment", () => deployUnlessPresent(context));
    for (const [name, step] of Object.entries(steps)) {
      await context.step(name, async () => {
        await startOnVps(context);
        await whileWriting(context, () => step(context));
      });
    }
  },
};
