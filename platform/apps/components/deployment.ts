import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Deployment } from "../../../base/kubernetes/kinds/builtIn";
import type { App } from "../model/apps";
import { deployedResources } from "../../../base/pulumi/stackState";
import { hasDefaultedStrategy } from "../../../migrations/state/defaultedStrategy";
import { resourceHook } from "../../../components/shared/run/hooks";
import { ClusterProvider } from "../../../components/shared/kubernetes/clusterProvider";
import {
  rejectSuspendedByRestore,
  rejectUnfinishedRestore,
  switchToRecreate,
} from "./deploymentHooks";
import { dumpHook } from "./dumpGuard";

const hasVolumeOrDevice = (app: App): boolean =>
  Object.keys(app.volumes).length > 0 || app.extension?.devices !== undefined;

/**
 * With a volume, the new pod could wait for the old one on another node for ever. Two pods cannot share a device
 * or the key of a VPN.
 */
export const deploymentStrategy = (app: App): k8s.types.input.apps.v1.DeploymentStrategy =>
  hasVolumeOrDevice(app) || app.vpn !== undefined || (app.devices ?? []).length > 0
    ? { type: "Recreate" }
    : // The defaults of Kubernetes. An update to `Recreate` removes them only if the program has set them.
      { type: "RollingUpdate", rollingUpdate: { maxSurge: "25%", maxUnavailable: "25%" } };

/** Time for the download of the images. */
export const pullSeconds = 600;

/** How Pulumi changes the Deployment. */
export function deploymentOptions({
  startSeconds,
  stopSeconds,
  replicas,
}: App): pulumi.CustomResourceOptions {
  // The provider's default of ten minutes would end before a slow start does.
  const timeout = `${pullSeconds + replicas * (startSeconds + stopSeconds)}s`;
  return { customTimeouts: { create: timeout, update: timeout }, deleteBeforeReplace: true };
}

interface AppDeploymentArgs {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly annotations: Readonly<Record<string, string>>;
  };
  readonly spec: k8s.types.input.apps.v1.DeploymentSpec;
}

/**
 * A preview does not run `switchToRecreate`, so the provider's dry run would fail. The provider skips the dry
 * run of an object with an unknown value.
 */
function withoutFailingDryRun(app: App, args: AppDeploymentArgs): k8s.apps.v1.DeploymentArgs {
  if (!pulumi.runtime.isDryRun()) return args;
  const marker = deployedResources().then((resources) =>
    hasDefaultedStrategy(resources, app.name) ? pulumi.unknown : undefined,
  );
  const annotations = {
    ...args.metadata.annotations,
    "hybrid.cluster/first-volume": pulumi.output(marker) as unknown as pulumi.Output<string>,
  };
  return { ...args, metadata: { ...args.metadata, annotations } };
}

/** Creates the Deployment of an application. */
export function appDeployment(
  name: string,
  app: App,
  args: AppDeploymentArgs,
  opts: pulumi.CustomResourceOptions,
): k8s.apps.v1.Deployment {
  const options = { ...opts, ...deploymentOptions(app) };
  const provider = ClusterProvider.of(opts);
  if (provider === undefined) return new k8s.apps.v1.Deployment(name, args, options);
  const dump = dumpHook(name, app.name);
  if (!hasVolumeOrDevice(app))
    return new k8s.apps.v1.Deployment(name, args, { ...options, hooks: { beforeUpdate: [dump] } });
  const prepare = resourceHook(`${name}-prepare`, ({ newInputs }) =>
    provider.connect(async (api) => {
      await rejectUnfinishedRestore(api, app.name);
      // A transformation of the owner may have chosen another strategy.
      const wanted: Deployment | undefined = newInputs;
      if (wanted?.spec?.strategy?.type === "Recreate") await switchToRecreate(api, app.name);
    }),
  );
  // A creation adopts the Deployment if the state lacks it.
  const hooks = { beforeCreate: [prepare], beforeUpdate: [dump, prepare] };
  return new k8s.apps.v1.Deployment(name, withoutFailingDryRun(app, args), { ...options, hooks });
}

/** Creates the CronJob of an application with a schedule. */
export function appCronJob(
  name: string,
  app: App,
  args: k8s.batch.v1.CronJobArgs,
  opts: pulumi.CustomResourceOptions,
): k8s.batch.v1.CronJob {
  const provider = ClusterProvider.of(opts);
  if (provider === undefined) return new k8s.batch.v1.CronJob(name, args, opts);
  const prepare = resourceHook(`${name}-prepare`, () =>
    provider.connect((api) => rejectSuspendedByRestore(api, app.name)),
  );
  const hooks = { beforeCreate: [prepare], beforeUpdate: [prepare] };
  return new k8s.batch.v1.CronJob(name, args, { ...opts, hooks });
}
