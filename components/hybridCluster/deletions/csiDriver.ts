// @lazyImports
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { charts } from "../../../catalog";
import { type Json, type JsonObject, objectAt, textAt } from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { mayConnectTo } from "../../../config/run/simulatedRun";
import { deployedResources } from "../../../base/pulumi/stackState";
import { typeOfUrn, typesOfUrn, urnOfProvider } from "../../../base/pulumi/urn";
import { isRepair } from "../../../config/run/repairRun";
import { mergeValues } from "../../../base/values";
import { ConfigError, formatProblem } from "../../../config/problems/configError";
import { editFix, type Fix, settingFix, textFix } from "../../../config/problems/fix";
import type { Problem } from "../../../config/problems/problem";
import type { Settings } from "../../../config/sections/settings";
import { Connection } from "../../shared/kubernetes/connection";
import { nowhere, placementKeys, podsLosingDriver } from "./csiUsers";
import { detailsOf } from "./details";
import type { Deployed } from "./findings";

/* Refuses an update that takes the Secrets Store CSI driver from a pod. Only such an update asks the cluster. */

interface DriverChange {
  readonly path: string;
  /** What the settings have now. */
  readonly got: string;
  readonly placement: JsonObject;
  /** It keeps the driver. */
  readonly fix: Fix;
}

const chart = charts.secretsStoreCsi;
const page = "docs/applications/secrets.md#remove-the-driver";
const namedPodCount = 5;

const switchedOff = (): DriverChange => ({
  path: "vault.csi",
  got: "no driver",
  placement: nowhere,
  fix: settingFix("vault.csi", true),
});

const withoutVault = (): DriverChange => ({
  ...switchedOff(),
  got: "no Vault",
  fix: textFix("create the Vault with 'csi: true' again"),
});

const isDriver = (urn: string, state: JsonObject): boolean =>
  typesOfUrn(urn).endsWith(`${resourceType.vault}$${resourceType.release}`) &&
  textAt(state[urn], "outputs", "name") === chart.release;

const placementIn = (values: Json): JsonObject =>
  Object.fromEntries(
    Object.entries(objectAt(values, "linux")).filter(([key]) =>
      placementKeys.some((placementKey) => placementKey === key),
    ),
  );

/** Undefined if the driver stays where it is. @param deployed the values of its release */
function changeOf({ vault, helmValues }: Settings, deployed: Json): DriverChange | undefined {
  if (vault.csi !== true) return switchedOff();
  const placement = placementIn(mergeValues({}, helmValues[chart.name] ?? {}) as Json);
  if (isDeepStrictEqual(placement, placementIn(deployed))) return undefined;
  return {
    path: `helmValues.${chart.name}.linux`,
    got: "another placement of the driver",
    placement,
    fix: editFix("restore the former placement"),
  };
}

/** The provider of the release. If the CLI cannot tell it, that of the cluster. */
function providerOf({ provider }: Deployed, state: JsonObject): string {
  if (provider !== undefined) return urnOfProvider(provider);
  const types = `${resourceType.hybridCluster}$${resourceType.kubernetesProvider}`;
  return Object.keys(state).find((urn) => typesOfUrn(urn).endsWith(types)) ?? "";
}

/** Undefined if no pod loses the driver. @param provider with its outputs */
async function findingOf(provider: Json, placement: JsonObject): Promise<string | undefined> {
  let api: Connection | undefined;
  try {
    api = Connection.fromKubeconfig(textAt(provider, "outputs", "kubeconfig"));
    const pods = mayConnectTo(api.server) ? await podsLosingDriver(api, placement) : [];
    if (pods.length === 0) return undefined;
    const others = pods.length > namedPodCount ? [`and ${pods.length - namedPodCount} more`] : [];
    return `these pods would never end: ${[...pods.slice(0, namedPodCount), ...others].join(", ")}`;
  } catch (error) {
    return `its pods are unknown: ${messageOf(error)}`;
  } finally {
    api?.close();
  }
}

async function problemsOf(
  driver: Deployed,
  { path, got, placement, fix }: DriverChange,
  state: JsonObject,
): Promise<readonly Problem[]> {
  if (isRepair()) return [];
  const finding = await findingOf(state[providerOf(driver, state)] ?? {}, placement);
  if (finding === undefined) return [];
  const message = [
    `the running cluster has the Secrets Store CSI driver, got ${got}; ${finding}`,
    `to change it: deploy the removal of the pods' secret files first, and wait until the pods have ended (${page})`,
  ].join("\n    ");
  return [{ path, message, ...fix }];
}

/**
 * Judges the settings, before a resource changes.
 *
 * @param resources the cluster's part of the state
 * @throws ConfigError
 */
export async function rejectDriverChange(settings: Settings, resources: JsonObject): Promise<void> {
  const urn = Object.keys(resources).find((candidate) => isDriver(candidate, resources));
  if (urn === undefined) return;
  const change = changeOf(settings, objectAt(resources[urn], "outputs", "values"));
  if (change === undefined) return;
  const state = await deployedResources();
  const details = detailsOf(state);
  const driver = details.resources.get(urn);
  // A destroy, a refresh, and an update with other targets do not change it.
  if (driver === undefined || !details.deletes(urn)) return;
  const problems = await problemsOf(driver, change, state);
  if (problems.length > 0) throw new ConfigError(problems, pulumi.getStack());
}

/**
 * Judges the end of the program, which alone shows a removed Vault. It also sees a pod that has started meanwhile.
 *
 * @param missing what the run deletes next
 */
export async function driverRemovalErrors(
  missing: readonly Deployed[],
): Promise<readonly string[]> {
  const state = await deployedResources();
  const hasNoVault = missing.some(({ urn }) => typeOfUrn(urn) === resourceType.vault);
  const problems: Problem[] = [];
  for (const driver of missing.filter(({ urn }) => isDriver(urn, state))) {
    const isClusterRemoved = missing.some(({ urn }) => urn === providerOf(driver, state));
    if (isClusterRemoved) continue;
    problems.push(
      ...(await problemsOf(driver, hasNoVault ? withoutVault() : switchedOff(), state)),
    );
  }
  return problems.map((problem) => formatProblem(problem, pulumi.getStack()));
}
