import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { App } from "../../config/planning/apps";

/** With a volume, the new pod could wait for the old one on another node for ever. */
export const deploymentStrategy = (app: App): k8s.types.input.apps.v1.DeploymentStrategy => ({
  type: Object.keys(app.volumes).length > 0 ? "Recreate" : "RollingUpdate",
});

/** How Pulumi changes the Deployment. */
export function deploymentOptions({
  startSeconds,
  stopSeconds,
  replicas,
}: App): pulumi.CustomResourceOptions {
  // The provider's default of ten minutes would end before a slow start does.
  const pullSeconds = 600;
  const timeout = `${pullSeconds + replicas * (startSeconds + stopSeconds)}s`;
  return {
    customTimeouts: { create: timeout, update: timeout },
    // The first volume changes the strategy, which Kubernetes rejects beside the defaults of `rollingUpdate`.
    replaceOnChanges: ["spec.strategy.type"],
    deleteBeforeReplace: true,
  };
}

interface AppDeploymentArgs {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly annotations: Readonly<Record<string, string>>;
  };
  readonly spec: k8s.types.input.apps.v1.DeploymentSpec;
}

/** Creates the Deployment of an application. */
export function appDeployment(
  name: string,
  app: App,
  args: AppDeploymentArgs,
  opts: pulumi.CustomResourceOptions,
): k8s.apps.v1.Deployment {
  return new k8s.apps.v1.Deployment(name, args, { ...opts, ...deploymentOptions(app) });
}
