import { existsSync } from "node:fs";
import path from "node:path";
import { root } from "../../../../base/root";
import type { Needs } from "../../grounds/daemons/prerequisites";
import type { Drill } from "../../harness/drill";
import { missingForRealNode } from "../../grounds/realNode/prerequisites";
import { checkTalos, missingOfGivenTalos } from "../talos/programs";
import { changes, patch } from "./changes";
import type { Context } from "./checks";
import type { TalosCluster } from "./cluster";
import { again, join, refresh } from "./deployments";
import { builtRoot } from "./node";
import { noexec } from "./noexec";
import { pulls } from "./pulls";
import { shutdown } from "./shutdown";
import { snapshot } from "./snapshot";

export const talosClusterNeeds = {
  commands: { age: "age", rclone: "rclone", nft: "nftables", socat: "socat", ping: "iputils-ping" },
  programs: ["talosctl", "gofakes3", "helm", "wireguard-go"],
} as const satisfies Needs;

export const missingForTalosCluster = (): string[] => [
  ...missingOfGivenTalos(),
  ...missingForRealNode(talosClusterNeeds),
  ...(existsSync(builtRoot)
    ? []
    : [`${path.relative(root, builtRoot)}: missing; make drill NAME=first-up`]),
];

/** A scenario on the running cluster. If it is the first, it creates the cluster. */
export const scenariosAfter =
  (create: (context: Context) => Promise<void>) =>
  (
    name: string,
    description: string,
    work?: (context: Context) => Promise<void>,
  ): Drill<TalosCluster> => ({
    name,
    description,
    run: async (context) => {
      const { stage: cluster } = context;
      const [first] = cluster.nodes;
      if (!first.isRunning) {
        await create(context);
        checkTalos(context, await cluster.talosctl(first, "version", "--short"));
      }
      await work?.(context);
    },
  });

const scenario = scenariosAfter(join);

const deployments: readonly Drill<TalosCluster>[] = [
  scenario("join", "'hybrid init' and 'hybrid up' create the cluster without a discovery service"),
  scenario("again", "a second 'hybrid up' changes nothing", again),
  scenario("patch", "a changed patch reaches its node alone, without a reboot", patch),
  scenario("refresh", "'hybrid up' changes nothing after 'pulumi refresh'", refresh),
];

export const oneNodeDrills: readonly Drill<TalosCluster>[] = [
  ...deployments,
  scenario("noexec", "a pod executes files on a volume that its node mounts with noexec", noexec),
];

export const drills: readonly Drill<TalosCluster>[] = [
  ...deployments,
  scenario("snapshot", "the CronJob saves etcd with its role, encrypts and uploads it", snapshot),
  scenario("pulls", "the status of a pod names why its image cannot be pulled", pulls),
  scenario("changes", "the gate changes the nodes without a reboot, and the API stays up", changes),
  scenario("shutdown", "all nodes shut down in order, and the cluster starts again", shutdown),
];
