import { execFile, execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";
import { promisify } from "node:util";
import type { ClientCredentials } from "../../components/shared/certificates/clientCertificate";
import { kubePrismUrl } from "../../components/talosNode/machineConfig/cluster";
import { hangSeconds } from "./hang";

function tool(name: string): string {
  const built = path.join(__dirname, "../../.tools/bin", name);
  return existsSync(built) ? built : "talosctl";
}

/** The release of talosctl or, from source, its configuration commands alone. */
const talosConfig = tool("talos-config");

/** Talos's own generator and validation in a directory of its own, with the secrets of one cluster. */
export class Talosctl {
  readonly #directory = mkdtempSync(path.join(tmpdir(), "talosctl-"));
  readonly #secrets = path.join(this.#directory, "secrets.yaml");
  #files = 0;

  /** @throws Error that names `make setup` when there is no talosctl. */
  public constructor() {
    try {
      const args = ["gen", "secrets", "--output-file", "-"];
      writeFileSync(this.#secrets, execFileSync(talosConfig, args, { stdio: "pipe" }));
    } catch (error) {
      throw new Error("no working talosctl in .tools/bin or on PATH: run 'make setup'", {
        cause: error,
      });
    }
  }

  /** Applies patches to a generated machine config, as the provider does. */
  public configuration(
    machineType: "controlplane" | "worker",
    patches: readonly string[],
  ): { readonly file: string; readonly text: string } | { readonly error: string } {
    const file = path.join(this.#directory, `${++this.#files}.yaml`);
    const patchArguments = patches.flatMap((patch, index) => {
      const patchFile = `${file}.patch-${index}`;
      writeFileSync(patchFile, patch);
      return ["--config-patch", `@${patchFile}`];
    });
    const { status, stdout, stderr } = this.#run([
      "gen",
      "config",
      "hybrid",
      kubePrismUrl,
      "--with-secrets",
      this.#secrets,
      "--output-types",
      machineType,
      "--output",
      "-",
      "--with-docs=false",
      "--with-examples=false",
      ...patchArguments,
    ]);
    if (status !== 0) return { error: stderr };
    writeFileSync(file, stdout);
    return { file, text: stdout };
  }

  /** The errors of `talosctl validate --mode cloud`; empty if the machine config is valid. */
  public validationErrors(
    machineType: "controlplane" | "worker",
    patches: readonly string[],
  ): string {
    const configuration = this.configuration(machineType, patches);
    if ("error" in configuration) return configuration.error;
    const result = this.#run(["validate", "--config", configuration.file, "--mode", "cloud"]);
    return result.status === 0 ? "" : result.stderr;
  }

  public remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #run(parameters: readonly string[]): { status: number | null; stdout: string; stderr: string } {
    return spawnSync(talosConfig, parameters, { encoding: "utf8", timeout: hangSeconds * 1_000 });
  }
}

/** The output of `talosctl etcd members` for a node. */
export async function etcdMembersSeenByTalosctl(
  address: string,
  { authorityPem, certificatePem, privateKeyPem }: ClientCredentials,
): Promise<string> {
  const directory = mkdtempSync(path.join(tmpdir(), "talosctl-"));
  const file = path.join(directory, "talosconfig");
  const base64 = (pem: string): string => Buffer.from(pem).toString("base64");
  const [ca, crt, key] = [authorityPem, certificatePem, privateKeyPem].map(base64);
  const contexts = { test: { endpoints: [address], nodes: [address], ca, crt, key } };
  writeFileSync(file, JSON.stringify({ context: "test", contexts }));
  try {
    const args = ["--talosconfig", file, "etcd", "members"];
    return (await promisify(execFile)(tool("talosctl"), args, { timeout: hangSeconds * 1_000 }))
      .stdout;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
