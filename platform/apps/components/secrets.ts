import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { App } from "../model/apps";
import { type AppSecret, secretsOf } from "../model/secrets";
import type { Settings } from "../../../config/sections/settings";
import { type LastingSecret, lastingSecret } from "../../../components/shared/keys/lastingSecrets";
import { allDeclared, declarationsOf } from "../../../components/shared/routing/declarations";
import { deployedApps } from "./deployedApps";
import { programSecret } from "../model/names";

type Secret = pulumi.Output<string>;

export interface SecretSources {
  /** Values of `{config: <key>}`, by key. */
  readonly configSecrets: Readonly<Record<string, Secret>>;
  /** Of the cluster, for the secrets that applications share. */
  readonly settings?: Pick<Settings, "gateway">;
}

/** The other application can be created later. */
async function secretOfApp(
  { settings }: SecretSources,
  app: string,
  variable: string,
): Promise<Secret> {
  const declarations = settings && (await allDeclared(settings));
  await declarations?.accepted;
  const value = declarations?.secrets.get(app)?.get(variable);
  if (value !== undefined) return value;
  throw new pulumi.RunError(
    `apps: expected the secret ${variable} in the application '${app}', got none. Fix: add it to 'secrets' of that application`,
  );
}

/** The values of an application's Secret `program` by key, and the sources of its other values. */
export function secretValues(
  name: string,
  app: App,
  sources: SecretSources,
  parent: pulumi.Resource,
) {
  const configSecret = (key: string): Secret => {
    const value = sources.configSecrets[key];
    if (value !== undefined) return value;
    throw new pulumi.RunError(`apps:${key} is missing. Fix: hybrid secret set apps:${key}`);
  };
  const all = secretsOf(app);
  const passwords = new Map<string, LastingSecret>();
  for (const { variable, source, key } of all) {
    if (!("generate" in source) || passwords.has(variable)) continue;
    const request = {
      purpose: "app",
      name: `${app.name}/${variable}`,
      length: source.generate,
      secret: { namespace: app.name, name: programSecret, key },
      resourceName: `${name}-${variable}`,
      wasGenerated: async () =>
        (await deployedApps()).some(
          (deployed) => deployed.name === app.name && deployed.generatedSecrets.includes(variable),
        ),
    };
    passwords.set(variable, lastingSecret(request, { parent }));
  }
  const valueOf = ({ variable, source }: AppSecret): Secret | undefined => {
    if ("generate" in source) return passwords.get(variable)?.value;
    if ("bcrypt" in source) return passwords.get(source.bcrypt)?.bcryptHash();
    if ("config" in source) return configSecret(source.config);
    if ("vault" in source || "inference" in source) return undefined;
    return pulumi.secret(secretOfApp(sources, source.app, source.secret));
  };
  const known = all.flatMap((secret) => {
    const value = valueOf(secret);
    return value === undefined ? [] : [{ ...secret, value }];
  });
  // Of one name, the main container's is offered.
  const offered = known.filter(({ source }) => !("app" in source)).toReversed();
  if (sources.settings !== undefined) {
    const byVariable = new Map(offered.map(({ variable, value }) => [variable, value]));
    declarationsOf(sources.settings).secrets.set(app.name, byVariable);
  }
  return {
    secrets: Object.fromEntries(known.map(({ key, value }) => [key, value])),
    configSecret,
    randomText: (noun: string, length: number): Secret =>
      new random.RandomPassword(`${name}-${noun}`, { length, special: false }, { parent }).result,
  };
}
