import * as pulumi from "@pulumi/pulumi";
import type {
  FeatureComponent,
  FeatureContext,
  SharedSecret,
} from "../../components/features/context";
import { createSecret, generatePassword } from "../../components/features/secrets";
import { lastingSecret } from "../../components/keys/lastingSecrets";
import type { Requests } from "../../config/features/plan";
import { accessBlueprint } from "./authentik/blueprint";
import { secretNames, tokenVariable } from "./authentik/plan";
import { type Client, clientsOf, storedSecretOf } from "./clients";
import { cookieKey } from "./proxy";
import { namespace } from "./requests";
import type { LoginSettings } from "./schema";

function authentikSecrets(
  clients: readonly (Client & { readonly secret: pulumi.Output<string> })[],
  { name, opts }: Pick<FeatureContext, "name" | "opts">,
): readonly SharedSecret[] {
  // Its database depends on them.
  const lasting = (noun: string, length: number, key: string): pulumi.Output<string> => {
    const secret = { namespace, name: secretNames.variables, key };
    const resourceName = `${name}-${noun}`;
    return lastingSecret({ purpose: "login", name: noun, length, secret, resourceName }, opts)
      .value;
  };
  const token = lasting("token", 64, tokenVariable);
  const variables = {
    AUTHENTIK_SECRET_KEY: lasting("secret-key", 64, "AUTHENTIK_SECRET_KEY"),
    // Without a password, the first visitor could set one. Nobody needs to know it.
    AUTHENTIK_BOOTSTRAP_PASSWORD: lasting("first-password", 40, "AUTHENTIK_BOOTSTRAP_PASSWORD"),
    [tokenVariable]: token,
  };
  const byClient = Object.fromEntries(clients.map(({ login, secret }) => [login.clientId, secret]));
  return Object.entries({
    [secretNames.variables]: variables,
    [secretNames.access]: { "access.yaml": token.apply(accessBlueprint) },
    [secretNames.clients]: { "secrets.json": pulumi.jsonStringify(byClient) },
  }).map(([secret, stringData]) => ({ namespace, name: secret, stringData }));
}

/** Gives each client its secret: the stored one, or else a generated one. */
const component: FeatureComponent<LoginSettings, Requests["login"]> = (context) => {
  const { own, settings, requests, secrets } = context;
  const secretOf = (client: Client): pulumi.Output<string> =>
    secrets[`apps:${storedSecretOf(client)}`]?.apply((text) => text.trim()) ??
    generatePassword(context, `client-${client.login.clientId}`, 64);

  const clients = clientsOf(own, settings, requests)
    .filter(({ isPublic }) => !isPublic)
    .map((client) => ({ ...client, secret: secretOf(client) }));
  const copies = clients.flatMap(({ login, mode, secret, namespace: target }) => {
    if (target === undefined) return [];
    const cookie = mode === "proxy" && {
      [cookieKey]: generatePassword(context, `cookie-${login.clientId}`, 32),
    };
    const stringData = { [login.secret.key]: secret, ...cookie };
    return [{ namespace: target, name: login.secret.name, stringData }];
  });
  const ofAuthentik = own.hostname === undefined ? [] : authentikSecrets(clients, context);
  return {
    dependencies: [...copies, ...ofAuthentik]
      .filter((copy) => copy.namespace === namespace)
      .map(({ stringData, ...metadata }) => createSecret(context, metadata, stringData)),
    sharedSecrets: copies.filter((copy) => copy.namespace !== namespace),
  };
};

export default component;
