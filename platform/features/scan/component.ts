import * as k8s from "@pulumi/kubernetes";
import { withAppsInCode } from "../../apps/components/appsInCode";
import { backendRules } from "../../apps/components/routeRules";
import { allRoutes } from "../../../components/hybridCluster/services/routes";
import type { FeatureComponent } from "../../plans/components/context";
import { operatorObject } from "../../../components/shared/kubernetes/operatorObject";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { isStopped } from "../../apps/model/stopped";
import { publicHostnames } from "../../../config/model/network/appAccess";
import { targetsName } from "./job";
import { namespace, type Scan } from "./schema";

/** Creates the list of targets. Only the whole program knows the routes of other features and of `custom/`. */
const component: FeatureComponent<Scan> = ({ name, settings, opts }) => {
  // Without a rule for the pods of a route, the Gateway would answer 403, and the scan would find nothing.
  const routes = allRoutes(settings).then((all) => all.filter(({ pods }) => pods !== undefined));
  const egress = routes.then(backendRules).then((rules) => (rules.length > 0 ? rules : [{}]));
  const policy = operatorObject(
    `${name}-backends`,
    ciliumPolicy({
      name: "backends",
      namespace,
      spec: { endpointSelector: {}, egress },
    }),
    opts,
  );
  const targets = routes.then((all) => {
    // A host name that does not answer fails the scan.
    const stopped = publicHostnames(withAppsInCode(settings).apps.filter(isStopped));
    return [...new Set(all.flatMap(({ hostnames }) => hostnames))]
      .filter((hostname) => !hostname.startsWith("*") && !stopped.includes(hostname))
      .sort()
      .map((hostname) => `${hostname}\n`)
      .join("");
  });
  const list = new k8s.core.v1.ConfigMap(
    `${name}-${targetsName}`,
    { metadata: { name: targetsName, namespace }, data: { [targetsName]: targets } },
    opts,
  );
  return { dependencies: [policy, list] };
};

export default component;
