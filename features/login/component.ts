import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { FeatureComponent } from "../../components/features/context";
import { type Client, clientsOf, storedSecretOf } from "./clients";
import { cookieKey } from "./proxy";
import { namespace } from "./requests";
import type { LoginSettings } from "./schema";

/** Gives each client its secret: the stored one, or else a generated one. */
const component: FeatureComponent<LoginSettings> = (context) => {
  const { name, own, settings, requests, secrets, opts } = context;
  const generated = (noun: string, length: number): pulumi.Output<string> =>
    pulumi.secret(
      new random.RandomPassword(`${name}-${noun}`, { length, special: false }, opts).result,
    );
  const secretOf = (client: Client): pulumi.Output<string> =>
    secrets[`apps:${storedSecretOf(client)}`]?.apply((text) => text.trim()) ??
    generated(`client-${client.login.clientId}`, 64);

  const clients = clientsOf(own, settings, requests)
    .filter(({ isPublic }) => !isPublic)
    .map((client) => ({ ...client, secret: secretOf(client) }));
  const copies = clients.flatMap(({ login, mode, secret, namespace: target }) => {
    if (target === undefined) return [];
    const cookie = mode === "proxy" && { [cookieKey]: generated(`cookie-${login.clientId}`, 32) };
    const stringData = { [login.secret.key]: secret, ...cookie };
    return [{ namespace: target, name: login.secret.name, stringData }];
  });
  return {
    dependencies: copies
      .filter((copy) => copy.namespace === namespace)
      .map(
        ({ stringData, ...metadata }) =>
          new k8s.core.v1.Secret(`${name}-${metadata.name}`, { metadata, stringData }, opts),
      ),
    sharedSecrets: copies.filter((copy) => copy.namespace !== namespace),
  };
};

export default component;
