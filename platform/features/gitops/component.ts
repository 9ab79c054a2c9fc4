import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { FeatureComponent } from "../../plans/components/context";
import { rootsFor } from "../../../config/model/cluster/hostnames";
import { deployKeyOf } from "./deployKey";
import { credentials } from "./plan";
import { isSsh, knownHosts, repositoryUrl } from "./repository";
import type { Gitops } from "./schema";

/** Creates the credentials of the repository, if it needs some. */
const component: FeatureComponent<Gitops> = ({ name, own, settings, secrets, opts }) => {
  const secret = (stringData: Record<string, pulumi.Input<string>>): k8s.core.v1.Secret =>
    new k8s.core.v1.Secret(`${name}-credentials`, { metadata: credentials, stringData }, opts);
  const { username, hostKey = "" } = own;
  const token = secrets["gitopsToken"];
  const url = repositoryUrl(own.url);
  if (url === undefined) return {};
  if (!isSsh(url)) {
    const roots = rootsFor(url.href, settings);
    const data = {
      ...(username !== undefined &&
        token !== undefined && { username, password: token.apply((text) => text.trim()) }),
      ...(roots !== undefined && { "ca.crt": roots }),
    };
    return Object.keys(data).length === 0 ? {} : { dependencies: [secret(data)] };
  }

  const seed = new random.RandomBytes(`${name}-deploy-key`, { length: 32 }, opts);
  const key = pulumi.secret(seed.base64).apply(deployKeyOf);
  return {
    dependencies: [secret({ identity: key.privateKey, known_hosts: knownHosts(url, hostKey) })],
    outputs: {
      deployKey: pulumi.unsecret(key.publicKey),
      deployKeyHelp: `Add deployKey to ${own.url} as a deploy key with read access.`,
    },
  };
};

export default component;
