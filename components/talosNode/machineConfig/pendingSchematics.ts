import * as pulumi from "@pulumi/pulumi";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../../base/json";
import type { Node } from "../../../base/kubernetes/kinds/builtIn";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import { warn } from "../../../config/problems/wording";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../config/sections/settings";
import {
  schematicAnnotation,
  schematicIdOf,
  shortSchematic,
} from "../../../config/model/nodes/schematicId";
import { mayConnectTo } from "../../../config/run/simulatedRun";
import { deployedResources } from "../../../base/pulumi/stackState";
import { Connection } from "../../shared/kubernetes/connection";
import { configuredInstaller, nodeInstaller } from "./installer";

/** Schematic ids by node name. */
type Schematics = ReadonlyMap<string, string>;

/** Only a warning depends on the response, so a run does not wait long for it. */
const timeoutMilliseconds = 5_000;

/** The schematics in the machine configs of the last update. */
function configuredSchematics(resources: JsonObject): Schematics {
  return new Map(
    Object.entries(resources)
      .filter(([, resource]) => textAt(resource, "type") === resourceType.configurationApply)
      .map(([urn, resource]) => {
        const installer = configuredInstaller(valueAt(resource, "outputs", "configPatches"));
        return [urn.slice(urn.lastIndexOf(":") + 1), schematicIdOf(installer)];
      }),
  );
}

/** The schematics that the nodes have booted; undefined if the Kubernetes API does not respond. */
async function runningSchematics(kubeconfig: string): Promise<Schematics | undefined> {
  const connection = Connection.fromKubeconfig(kubeconfig);
  if (!mayConnectTo(connection.server)) return undefined;
  const timer = setTimeout(() => {
    connection.close();
  }, timeoutMilliseconds);
  try {
    const list = await connection.ask({ method: "GET", path: "/api/v1/nodes" });
    const nodes: readonly Node[] = objectsAt(list, "items");
    return new Map(
      nodes.map(({ metadata }) => [
        metadata?.name ?? "",
        metadata?.annotations?.[schematicAnnotation] ?? "",
      ]),
    );
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
    connection.close();
  }
}

/** The key of the stack file that decides on the schematic of a node. */
function schematicPathOf(
  settings: Settings,
  node: Settings["nodes"][number],
  index: number,
): string {
  const withoutPatches = nodeInstaller({ ...settings, talosPatches: {} }, node);
  if (withoutPatches !== nodeInstaller(settings, node)) return "talosPatches";
  if (isOwnMachine(node)) return `nodes[${index}].machine.extensions`;
  if ("extensions" in node) return `nodes[${index}].extensions`;
  return `sites.${node.site}.extensions`;
}

/**
 * Warnings for the deployed nodes that run another schematic than that of the stack file. If the Kubernetes API
 * does not respond, only a change since the last update is found.
 *
 * @param resources of the state, by URN
 */
export async function pendingSchematics(
  settings: Settings,
  resources: JsonObject,
  kubeconfig: string,
  stack: string,
): Promise<readonly string[]> {
  const configured = configuredSchematics(resources);
  if (configured.size === 0) return [];
  const running = (await runningSchematics(kubeconfig)) ?? configured;
  const pending = settings.nodes.flatMap((node, index) => {
    const [old, wanted] = [running.get(node.name), schematicIdOf(nodeInstaller(settings, node))];
    const isKnown = configured.has(node.name) && old !== undefined && wanted !== "";
    if (!isKnown || old === wanted) return [];
    return {
      path: schematicPathOf(settings, node, index),
      change: `${node.name} (${shortSchematic(old)} to ${shortSchematic(wanted)})`,
    };
  });
  return [...new Set(pending.map(({ path }) => path))].map((path) => {
    const changes = pending.filter((entry) => entry.path === path).map(({ change }) => change);
    return (
      `hybrid:${path}: another Talos schematic is pending on ${changes.join(", ")}. ` +
      `Running nodes keep their extensions until an upgrade installs it. Fix: hybrid upgrade --stack ${stack}`
    );
  });
}

/** Prints the warnings of `pendingSchematics` in each preview and update of a running cluster. */
export function reportPendingSchematics(
  settings: Settings,
  kubeconfig: pulumi.Output<string>,
): void {
  kubeconfig.apply(async (text) => {
    const resources = await deployedResources();
    for (const warning of await pendingSchematics(settings, resources, text, pulumi.getStack()))
      await warn(warning);
  });
}
