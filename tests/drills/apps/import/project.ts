import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { PassphraseCipher } from "../../../../base/secrets/passphraseCipher";
import { root } from "../../../../base/root";
import { parseStackFile } from "../../../../platform/stackFile/stackText";
import { textOrEmpty, valueAt } from "../../../../base/values";
import { features } from "../../../../platform/features";
import { install } from "../../grounds/realNode/postgres/deployment";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { shell as inShell } from "../../harness/hybrid";
import { renderProgram } from "../../grounds/program";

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
  const { sections, config, yaml, problems } = parseStackFile(stackText(), features);
  if (problems.length > 0) throw new Error(JSON.stringify(problems));
  const apps = [sections["apps"]].flat().map((entry) => ({ ...(entry as object), ...more }));
  const cipher = new PassphraseCipher(passphrase, String(yaml.document.get("encryptionsalt")));
  const stored = Object.entries(config)
    .filter(([key]) => key.startsWith("apps:"))
    .map(
      ([key, value]) => [key, cipher.decrypt(textOrEmpty(valueAt(value, "secure"))) ?? ""] as const,
    );
  const secrets = Object.fromEntries(stored);
  await install(context, await renderProgram({ ...sections, apps }, { secrets }));
}
