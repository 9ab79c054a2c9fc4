import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { backendRules, tenantRules } from "../../apps/components/routeRules";
import { allRoutes } from "../../../components/hybridCluster/services/routes";
import type { FeatureComponent } from "../../plans/components/context";
import { operatorObject } from "../../../components/shared/kubernetes/operatorObject";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { placementOf } from "../../../config/model/nodes/placement";
import { runnerAppOf } from "./plan";
import { tokenSecret } from "./runner";
import { type GitlabCi, jobsNamespace, runnerNamespace } from "./schema";

/** Creates the token of the runner, and the rules for the routes, which only the whole program knows. */
const component: FeatureComponent<GitlabCi> = ({ name, settings, keys, opts }) => {
  const app = runnerAppOf(settings);
  if (app === undefined) return {};
  const token = pulumi.interpolate`glrt-${keys.text("gitlabCi", "runner", 40)}`;
  const stringData = { [tokenSecret.key]: token };
  const metadata = { name: tokenSecret.name, namespace: runnerNamespace };
  const secret = new k8s.core.v1.Secret(`${name}-token`, { metadata, stringData }, opts);

  // The Gateway runs only at the site of the entry.
  const callers =
    app.site === placementOf(settings).entrySite ? [runnerNamespace, jobsNamespace] : [];
  const egress = allRoutes(settings).then((routes) => [
    ...backendRules(routes),
    ...tenantRules(routes),
  ]);
  for (const namespace of callers) {
    const policy = { name: "backends", namespace, spec: { endpointSelector: {}, egress } };
    operatorObject(`${name}-${namespace}-backends`, ciliumPolicy(policy), opts);
  }
  return {
    dependencies: [secret],
    sharedSecrets: [{ namespace: app.name, name: tokenSecret.name, stringData }],
  };
};

export default component;
