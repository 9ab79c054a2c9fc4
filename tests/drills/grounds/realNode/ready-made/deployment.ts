import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { readyMadeEntries, type ReadyMadeName } from "../../../../../platform/readyMade/entries";
import type { FirstLogin } from "../../../../../cli/commands/app/password";
import { defaultKeyNames, keySecrets } from "../../../../../components/gpuInference/names";
import { imageVersion } from "../../../../../platform/apps/images/version";
import { type JsonObject, textAt } from "../../../../../base/json";
import { factsOf } from "../../../../../platform/apps/model/readyMadeSettings";
import { settingsInput } from "../../../../support/settings";
import { becomesReady, type Context } from "../pods/podDrill";
import { hybrid } from "../../../harness/hybrid";
import { objectsIn, renderProgram } from "../../program";
import type { Sections } from "../../../../support/featureExamples";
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

const nameOf = (entry: Entry): string => textAt(entry, "name") || entry.use;

const stubLogin = (apps: readonly Entry[]): object => ({
  provider: { issuer, restrictedClients: apps.map((entry) => `app-${nameOf(entry)}`) },
});

export const sectionsOf = (apps: readonly Entry[], login = stubLogin(apps)): Sections => ({
  ...settingsInput(),
  login,
  apps,
});

/** Applies the rendered objects of these entries, in a cluster with the login. */
export const deploy = (context: Context, ...apps: readonly Entry[]): Promise<void> =>
  deployWith(context, stubLogin(apps), apps);

export async function deployWith(
  context: Context,
  login: object,
  apps: readonly Entry[],
): Promise<void> {
  const names = apps.map(nameOf);
  await deployStack(context, sectionsOf(apps, login), names);
}

/** Applies the rendered objects of these applications of a stack file. */
export async function deployStack(
  context: Context,
  sections: Sections,
  names: readonly string[],
): Promise<void> {
  const secrets = Object.fromEntries(names.map((name) => [`apps:login-app-${name}`, clientSecret]));
  const program = await renderProgram(sections, { secrets });
  const objects = program.objectsOf("features", "apps");
  await createDatabases(context, objects);
  await context.stage.apply(objectsIn(names, objects), vault);
}

/** Runs `hybrid app password` in a project with this entry. */
export const firstLogin = (context: Context, entry: Entry): Promise<FirstLogin> =>
  firstLoginIn(context, sectionsOf([entry]), nameOf(entry));

export async function firstLoginIn(
  { stage }: Context,
  sections: Sections,
  name: string,
): Promise<FirstLogin> {
  const cwd = mkdtempSync(path.join(tmpdir(), "project-"));
  try {
    const config = Object.entries(sections).map(
      ([key, value]) => [`hybrid:${key}`, value] as const,
    );
    writeFileSync(path.join(cwd, "package.json"), "{}");
    writeFileSync(path.join(cwd, "Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
    writeFileSync(
      path.join(cwd, "Pulumi.drill.yaml"),
      JSON.stringify({ config: Object.fromEntries(config) }),
    );
    stage.giveKeys(cwd);
    const command = ["app", "password", name, "--json"];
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
