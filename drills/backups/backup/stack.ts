import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { stringify } from "yaml";
import { App } from "../../../components/app";
import { prepareVolumeBackups } from "../../../components/apps/volumeBackups";
import { claimBackups } from "../../../components/backup/claims/claimBackups";
import { createFeatures } from "../../../components/features/createFeatures";
import type { JsonObject } from "../../../config/json";
import { PassphraseCipher } from "../../../config/passphraseCipher";
import { outputOf } from "../../../config/processes";
import { root } from "../../../config/root";
import type { Settings } from "../../../config/schema";
import { validate } from "../../../config/validate";
import { features } from "../../../features";
import { images } from "../../../features/postgres/chart";
import { exampleInput } from "../../../tests/support/examples";
import { record } from "../../../tests/support/record";
import { programOf } from "../../grounds/daemons/prerequisites";
import { objectsOf } from "../../grounds/daemons/renderedApp";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { shell } from "../../harness/hybrid";
import { bucketKey, bucketName, endpoint } from "./s3Server";

export const nodeName = "home-0";
export const tenant = "alice";

/** Schedules must not start a Job during the drill. */
const cron = `0 ${(new Date().getUTCHours() + 12) % 24} * * *`;

/** The example `one-vm`, with one setting for all backups. */
export const sections = {
  ...exampleInput("one-vm"),
  backup: { bucket: bucketName, endpoint, cron },
  apps: [
    {
      name: "wiki",
      image: images.postgres,
      user: 26,
      command: ["sh", "-c", "trap exit TERM; sleep 99999 & wait"],
      volumes: { "/data": 1 },
      database: "postgres",
      bucket: true,
    },
  ],
  tenants: [{ name: tenant, memoryGiB: 1, storageGiB: 10 }],
  selfService: {},
};

/** @param more keys for the application */
export function stackSettings(more: object = {}): Settings {
  const apps = sections.apps.map((app) => ({ ...app, ...more }));
  const { settings, problems } = validate({ ...sections, apps }, features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

/** What the program creates for the backups, the features and the application, but for the releases. */
export async function rendered(settings: Settings): Promise<readonly JsonObject[]> {
  const recorded = await record(
    (opts) => {
      const secret = pulumi.secret(bucketKey);
      const keys = { backupAccessKeyId: secret, backupSecretKey: secret };
      const backupSecrets = { ...keys, password: pulumi.secret("repositories") };
      const provider = new k8s.Provider("cluster", {}, opts);
      prepareVolumeBackups(settings, backupSecrets, opts);
      claimBackups(settings);
      const { components } = createFeatures(
        { settings, secrets: { features: keys } },
        { ...opts, provider, dependsOn: [] },
      );
      const featureSecrets = components.flatMap(({ sharedSecrets }) => sharedSecrets);
      for (const app of settings.apps)
        new App(app.name, { app, settings, featureSecrets, backupSecrets }, opts);
    },
    { outputs: ({ name }) => ({ result: `generated${name.replaceAll("-", "")}` }) },
  );
  return objectsOf(recorded).filter((object) => "kind" in object);
}

/** `/run` is the drill's own. */
export const directory = "/run/project";
const passphrase = "drill";

export const variables = {
  PULUMI_HOME: `${directory}/.pulumi`,
  PULUMI_BACKEND_URL: `file://${directory}`,
  PULUMI_CONFIG_PASSPHRASE: passphrase,
  PULUMI_SKIP_UPDATE_CHECK: "true",
  KUBECACHEDIR: "/run/kubectl",
};

/** Writes the owner's project, in which the commands find the stack file and the key of the bucket. */
export async function writeProject(written: object = sections): Promise<void> {
  const cipher = new PassphraseCipher(passphrase);
  const secure = { secure: cipher.encrypt(bucketKey) };
  const values = { ...written, backupAccessKeyId: secure, backupSecretKey: secure };
  const config = Object.fromEntries(
    Object.entries(values).map(([key, value]) => [`hybrid:${key}`, value]),
  );
  const stack = { encryptionsalt: cipher.encryptionSalt, config };
  const files = {
    "package.json": "{}",
    "Pulumi.yaml": "name: hybrid\nruntime: nodejs\n",
    "Pulumi.drill.yaml": stringify(stack, { aliasDuplicateObjects: false }),
  };
  mkdirSync(directory);
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  symlinkSync(path.join(root, ".tools"), path.join(directory, ".tools"));
  const env = { ...process.env, ...variables };
  await outputOf(programOf("pulumi"), ["stack", "init", "drill"], { cwd: directory, env });
}

/** Runs a command in the project, and checks its exit code. @returns its output */
export function hybrid(context: Context, line: string, expectedCode = 0): Promise<string> {
  return context.step(`hybrid ${line}`, async () => {
    const { code, output } = await shell(`hybrid ${line}`, {
      cwd: directory,
      variables: { ...variables, KUBECONFIG: context.stage.kubeconfigFile },
    });
    console.log(output.replaceAll(/^/gm, "    | "));
    context.check("exit code", code, expectedCode);
    return output;
  });
}
