import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { readyMadeEntries, type ReadyMadeName } from "../../../../catalog/apps/entries";
import type { FirstLogin } from "../../../../cli/commands/app/password";
import { App } from "../../../../components/app";
import { createFeatures } from "../../../../components/features/createFeatures";
import { defaultKeyNames, keySecrets } from "../../../../components/inference/names";
import { imageVersion } from "../../../../config/apps/version";
import { type JsonObject, textAt } from "../../../../config/json";
import { factsOf } from "../../../../config/planning/readyMadeSettings";
import type { Settings } from "../../../../config/schema";
import { validate } from "../../../../config/validate";
import { features } from "../../../../features";
import { record } from "../../../../tests/support/record";
import { settingsInput } from "../../../../tests/support/settings";
import { objectsOf } from "../../daemons/renderedApp";
import { becomesReady, type Context } from "../pods/podDrill";
import { hybrid } from "../../../harness/hybrid";
import { createDatabases } from "./postgres";
import { clientSecret, issuer } from "./provider";

export type Entry = JsonObject & { readonly use: ReadyMadeName };

export const imageOf = (use: ReadyMadeName): string =>
  readyMadeEntries[use].settings(factsOf({ use }, {})).image;

export const versionOf = (use: ReadyMadeName): string => imageVersion(imageOf(use));

/** The entries of Vault. */
export const vault = {
  [keySecrets.client]: { [defaultKeyNames.client]: "key-of-the-client-".padEnd(48, "0") },
  [keySecrets.admin]: { [defaultKeyNames.admin]: "key-of-the-operator-".padEnd(48, "0") },
};

const stubLogin = { provider: { issuer } };

const sectionsOf = (apps: readonly Entry[], login: object = stubLogin) => ({
  ...settingsInput(),
  login,
  apps,
});

/** Each generated secret differs, and keeps its value in the next deployment. */
const generated = ({ name, inputs }: pulumi.runtime.MockResourceArgs) => ({
  result: createHash("sha512")
    .update(name)
    .digest("hex")
    .slice(0, (inputs as { readonly length?: number }).length),
});

export function settingsOf(login: object, apps: readonly Entry[]): Settings {
  const { settings, problems } = validate(sectionsOf(apps, login), features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

/** The objects of the applications, and of the features that they switch on. */
async function render(settings: Settings): Promise<readonly JsonObject[]> {
  const stored = settings.apps.map(
    ({ name }) => [`apps:login-app-${name}`, pulumi.secret(clientSecret)] as const,
  );
  const secrets = { features: Object.fromEntries(stored) };
  const recorded = await record(
    (opts) => {
      const provider = new k8s.Provider("cluster", {}, opts);
      const { components } = createFeatures(
        { settings, secrets },
        { ...opts, provider, dependsOn: [] },
      );
      const featureSecrets = components.flatMap(({ sharedSecrets }) => sharedSecrets);
      for (const app of settings.apps) {
        new App(app.name, { app, settings, featureSecrets }, opts);
      }
    },
    { outputs: generated },
  );
  return objectsOf(recorded);
}

/** These namespaces, and the objects in them. */
export const objectsIn = (names: readonly string[], objects: readonly JsonObject[]): JsonObject[] =>
  objects.filter((one) =>
    names.includes(textAt(one, "metadata", one["kind"] === "Namespace" ? "name" : "namespace")),
  );

/** Applies the rendered objects of these entries, in a cluster with the login. */
export const deploy = (context: Context, ...apps: readonly Entry[]): Promise<void> =>
  deploySettings(context, settingsOf(stubLogin, apps));

export async function deploySettings(context: Context, settings: Settings): Promise<void> {
  const objects = await render(settings);
  await createDatabases(context, objects);
  const names = settings.apps.map(({ name }) => name);
  await context.stage.apply(objectsIn(names, objects), vault);
}

/** Runs `hybrid app password` in a project with this entry. */
export async function firstLogin({ stage }: Context, entry: Entry): Promise<FirstLogin> {
  const cwd = mkdtempSync(path.join(tmpdir(), "project-"));
  try {
    const config = Object.entries(sectionsOf([entry])).map(
      ([key, value]) => [`hybrid:${key}`, value] as const,
    );
    writeFileSync(path.join(cwd, "package.json"), "{}");
    writeFileSync(path.join(cwd, "Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
    writeFileSync(
      path.join(cwd, "Pulumi.drill.yaml"),
      JSON.stringify({ config: Object.fromEntries(config) }),
    );
    stage.giveKeys(cwd);
    const command = ["app", "password", textAt(entry, "name") || entry.use, "--json"];
    const variables = { KUBECONFIG: stage.kubeconfigFile };
    const { code, stdout, stderr } = await hybrid(command, { cwd, variables });
    if (code !== 0) throw new Error(stderr);
    return JSON.parse(stdout) as FirstLogin;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** Replaces the pod of an application, and waits until the old one is gone. */
export async function replacePod({ stage }: Context, name: string): Promise<void> {
  await stage.kubectl("delete", "pod", "--all", "-n", name);
}

/** Stops an application, and starts it on the same data with a changed entry. */
export async function restartWith(context: Context, entry: Entry): Promise<void> {
  await stop(context, entry.use);
  await deploy(context, entry);
  await context.step("it starts with a changed stack file", () => becomesReady(context, entry.use));
}

/** Replaces the generated first password. */
export const otherPassword = { env: { ADMIN_PASSWORD: "from-the-stack-file" } };

export async function stop({ stage }: Context, name: string): Promise<void> {
  await stage.kubectl("delete", "deployment", name, "-n", name, "--cascade=foreground");
}
