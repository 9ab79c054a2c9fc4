import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { FeatureComponent } from "../../plans/components/context";
import { rootsFor } from "../../../config/model/cluster/hostnames";
import { deployKeyOf } from "../gitops/deployKey";
import { isSsh, knownHosts } from "../gitops/repository";
import { agentTokenOf } from "./agent";
import { urlOf } from "./repository";
import { completeTenants, inNamespace } from "./requests";
import type { Tenants } from "./schema";

/** Creates the token of each agent, and the credentials of each repository. */
const component: FeatureComponent<Tenants> = ({ name, own, settings, secrets, opts }) => {
  const dependencies: pulumi.Resource[] = [];
  const deployKeys: Record<string, pulumi.Output<string>> = {};
  for (const tenant of completeTenants(own, settings)) {
    const secret = (noun: string, stringData: Record<string, pulumi.Input<string>>): void => {
      const args = { metadata: inNamespace(tenant, noun), stringData };
      dependencies.push(new k8s.core.v1.Secret(`${name}-${tenant.namespace}/${noun}`, args, opts));
    };
    const token = tenant.gitlab && secrets[`apps:${agentTokenOf(tenant)}`];
    if (token !== undefined) secret("gitlab-agent", { token: token.apply((text) => text.trim()) });

    const url = urlOf(tenant);
    if (url === undefined) continue;
    if (isSsh(url)) {
      const seed = new random.RandomBytes(
        `${name}-${tenant.name}-deploy-key`,
        { length: 32 },
        opts,
      );
      const key = pulumi.secret(seed.base64).apply(deployKeyOf);
      const hosts = knownHosts(url, tenant.git?.hostKey ?? "");
      secret("git", { identity: key.privateKey, known_hosts: hosts });
      deployKeys[tenant.name] = pulumi.unsecret(key.publicKey);
      continue;
    }
    const roots = rootsFor(url.href, settings);
    if (roots !== undefined) secret("git", { "ca.crt": roots });
  }
  return { dependencies, outputs: Object.keys(deployKeys).length > 0 ? { deployKeys } : {} };
};

export default component;
