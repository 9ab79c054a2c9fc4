// @lazyImports
import type * as pulumi from "@pulumi/pulumi";
import type { GaleraDns } from "../../components/galeraDns";
import type { HybridCluster } from "../../components/hybridCluster";
import { allDeclared } from "../../components/shared/routing/declarations";
import { rejectOtherArguments, requireArguments } from "../../components/shared/run/arguments";
import { compositionOf, guardComponent } from "../../components/shared/run/composition";
import type { Vault } from "../../components/vault";
import { orRefuse } from "../../config/problems/refusal";
import { guardApps } from "../apps/components/guard";
import { watchForBackups } from "../backups/components/beforeUpdates";
import { type Applications, createApplications } from "./applications";
import { createServices, stackOf } from "./services";
import { markCluster } from "./stackMark";

/** The components on which the platform runs. */
export interface PlatformArgs {
  readonly cluster: HybridCluster;
  /** Stores the secrets of the applications and the features. */
  readonly vault: Vault;
  /** Required if the settings have `dns.zones`. */
  readonly dns?: GaleraDns | undefined;
}

/** What the platform gives to the rest of a program. */
export interface Platform extends Applications {
  /** The argument `loginSecret` of GpuInference. Undefined unless its proxy uses the feature `login`. */
  readonly loginSecret: pulumi.Input<string> | undefined;
}

function create(args: PlatformArgs): Platform {
  rejectOtherArguments("createPlatform", args, ["cluster", "vault", "dns"]);
  requireArguments("createPlatform", args, ["cluster", "vault"]);
  const { cluster, vault, dns } = args;
  const { settings } = cluster;
  const { name } = settings.cluster;
  if (settings.dns.zones.length > 0) requireArguments("createPlatform", args, ["dns"]);
  guardComponent({ type: "Platform", name: `${name}-platform` }, settings);
  const stack = stackOf(cluster);

  markCluster(`${name}-mark`, {
    provider: cluster.kubernetes,
    dependsOn: [...cluster.platform],
    parent: cluster,
  });
  const takeBackups = watchForBackups(settings);
  const services = createServices(stack, { dns, vault });
  // Each enabled feature can have an output, which is named like its section.
  Object.assign(compositionOf(settings).outputs, services.features.outputs);
  const applications = createApplications(stack, services);

  // These wait until the program has declared all its applications.
  guardApps(settings, takeBackups);
  // `guardApps` reports a failure of the owner's code.
  allDeclared(settings).then(
    () => cluster.auth.keys.warnOfUnusedNumbers(),
    () => undefined,
  );
  return { ...applications, loginSecret: services.loginSecret };
}

/**
 * Creates the features, the applications and the backups of volumes that the settings of a cluster describe.
 * An error refuses the run, also if the caller catches it.
 */
export const createPlatform = (args: PlatformArgs): Platform => orRefuse(() => create(args));
