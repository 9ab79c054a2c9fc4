import * as pulumi from "@pulumi/pulumi";
import type {
  FeatureComponent,
  FeatureContext,
  SharedSecret,
} from "../../plans/components/context";
import { digestAnnotation } from "../../plans/components/digestAnnotation";
import { createSecret, generatePassword } from "../../plans/components/secrets";
import { lastingSecret } from "../../../components/shared/keys/lastingSecrets";
import type { Requests } from "../../../config/model/plans/plan";
import { deriveText } from "../../../base/secrets/derive";
import { accessBlueprint } from "./authentik/blueprint";
import {
  applier,
  passwordVariable,
  secretNames,
  signingKeyId,
  tokenVariable,
} from "./authentik/plan";
import { type Client, clientsOf, storedSecretOf } from "./clients";
import { cookieKey } from "./proxy";
import { namespace } from "./requests";
import type { LoginSettings } from "./schema";

function authentikSecrets(
  clients: readonly (Client & { readonly secret: pulumi.Output<string> })[],
  { name, opts, keys }: Pick<FeatureContext, "name" | "opts" | "keys">,
): readonly SharedSecret[] {
  // Authentik generates this key. The call marks its number as used.
  keys.numberOf(...signingKeyId);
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
    [passwordVariable]: lasting("first-password", 40, passwordVariable),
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
  const { own, settings, requests, secrets, keys } = context;
  const rotated = keys.numberOf("login", "clients") > 1 ? keys.hex("login", "clients") : undefined;
  const generated = (noun: string, length: number): pulumi.Output<string> => {
    const first = generatePassword(context, noun, length);
    return rotated?.apply((key) => deriveText(key, "login", noun, 1, length)) ?? first;
  };
  const secretOf = (client: Client): pulumi.Output<string> =>
    secrets[`apps:${storedSecretOf(client)}`]?.apply((text) => text.trim()) ??
    generated(`client-${client.login.clientId}`, 64);

  const clients = clientsOf(own, settings, requests)
    .filter(({ isPublic }) => !isPublic)
    .map((client) => ({ ...client, secret: secretOf(client) }));
  const copies = clients.flatMap(({ login, mode, secret, isSecretInJson, namespace: target }) => {
    if (target === undefined) return [];
    const cookie = mode === "proxy" && {
      [cookieKey]: generated(`cookie-${login.clientId}`, 32),
    };
    const text = isSecretInJson ? secret.apply((raw) => JSON.stringify(raw).slice(1, -1)) : secret;
    const stringData = { [login.secret.key]: text, ...cookie };
    return [{ namespace: target, name: login.secret.name, stringData }];
  });
  const ofAuthentik = own.hostname === undefined ? [] : authentikSecrets(clients, context);
  return {
    dependencies: [...copies, ...ofAuthentik]
      .filter((copy) => copy.namespace === namespace)
      .map(({ stringData, ...metadata }) => createSecret(context, metadata, stringData)),
    sharedSecrets: copies.filter((copy) => copy.namespace !== namespace),
    ...(own.hostname !== undefined && {
      podAnnotations: { [applier]: digestAnnotation(context, pulumi.jsonStringify(ofAuthentik)) },
    }),
  };
};

export default component;
