import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { App } from "../../../components/app";
import { createFeatures } from "../../../components/features/createFeatures";
import { PassphraseCipher } from "../../../config/passphraseCipher";
import { root } from "../../../config/root";
import { parseStackFile } from "../../../config/stackText";
import { validate } from "../../../config/validate";
import { textOrEmpty, valueAt } from "../../../config/values";
import { features } from "../../../features";
import { install } from "../../grounds/realNode/postgres/deployment";
import { record } from "../../../tests/support/record";
import { objectsOf } from "../../grounds/daemons/renderedApp";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { shell as inShell } from "../../harness/hybrid";

/* The owner's project, with the example `one-vm`. */

/** `/run` is the drill's own. */
const directory = "/run/project";
const stackFile = path.join(directory, "Pulumi.drill.yaml");
const passphrase = "drill";

export const stackText = (): string => readFileSync(stackFile, "utf8");

export function writeProject(): void {
  const example = readFileSync(path.join(root, "examples/Pulumi.one-vm.yaml"), "utf8");
  const { encryptionSalt } = new PassphraseCipher(passphrase);
  mkdirSync(directory);
  writeFileSync(path.join(directory, "package.json"), "{}");
  writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
  writeFileSync(stackFile, `encryptionsalt: ${encryptionSalt}\n${example}`);
  symlinkSync(path.join(root, ".tools"), path.join(directory, ".tools"));
}

/** Runs a line of the owner in the project, and checks its exit code. @returns its output */
export function shell(context: Context, line: string, expectedCode = 0): Promise<string> {
  return context.step(line.split("\n")[0] ?? "", async () => {
    const variables = {
      PATH: `${path.join(root, ".tools/bin")}:${process.env["PATH"] ?? ""}`,
      PULUMI_CONFIG_PASSPHRASE: passphrase,
      KUBECONFIG: context.stage.kubeconfigFile,
      KUBECACHEDIR: "/run/kubectl",
    };
    const { code, output } = await inShell(line, { cwd: directory, variables });
    console.log(output.replaceAll(/^/gm, "    | "));
    context.check("exit code", code, expectedCode);
    return output;
  });
}

/** Applies what the program creates for the entries of the stack file. @param more keys for each entry */
export async function deploy(context: Context, more: object = {}): Promise<void> {
  const { sections, config, yaml, problems: ofText } = parseStackFile(stackText(), features);
  const apps = [sections["apps"]].flat().map((entry) => ({ ...(entry as object), ...more }));
  const { settings, problems } = validate({ ...sections, apps }, features);
  if (settings === undefined || ofText.length > 0) {
    throw new Error(JSON.stringify([...ofText, ...problems]));
  }
  const cipher = new PassphraseCipher(passphrase, String(yaml.document.get("encryptionsalt")));
  const stored = Object.entries(config)
    .filter(([key]) => key.startsWith("apps:"))
    .map(([key, value]) => {
      const text = cipher.decrypt(textOrEmpty(valueAt(value, "secure"))) ?? "";
      return [key.slice("apps:".length), pulumi.secret(text)] as const;
    });
  const configSecrets = Object.fromEntries(stored);
  const recorded = await record(
    (opts) => {
      const provider = new k8s.Provider("cluster", {}, opts);
      const { components } = createFeatures(
        { settings, secrets: { features: {} } },
        { ...opts, provider, dependsOn: [] },
      );
      const featureSecrets = components.flatMap(({ sharedSecrets }) => sharedSecrets);
      for (const app of settings.apps) {
        new App(app.name, { app, settings, featureSecrets, configSecrets }, opts);
      }
    },
    { outputs: ({ name }) => ({ result: `generated${name.replaceAll("-", "")}` }) },
  );
  const objects = objectsOf(recorded).filter((object) => "kind" in object);
  await install(context, settings, objects);
}
