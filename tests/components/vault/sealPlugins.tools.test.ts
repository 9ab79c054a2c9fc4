import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { vaultConfiguration } from "../../../components/vault/serverConfiguration";
import { vaultValues } from "../../../components/vault/values";
import { parseHcl } from "../../support/hcl";
import { settings } from "../../support/settings";
import type { VaultInput } from "./recordedVault";

const aws = { by: "awskms", region: "eu-central-1", kmsKeyId: "alias/hybrid" } as const;
const gcp = {
  by: "gcpckms",
  project: "p",
  region: "global",
  keyRing: "r",
  cryptoKey: "k",
} as const;

const installersOf = (vault: VaultInput) =>
  vaultValues(settings({ vault })).server.extraInitContainers ?? [];

it.each<[string, VaultInput, readonly string[], string]>([
  ["a static key", {}, [], ""],
  ["HashiCorp Vault", { flavor: "vault", unseal: aws }, [], ""],
  ["a cloud seal", { unseal: aws }, ["awskms"], "data"],
  ["a former cloud seal", { formerUnseal: gcp }, ["gcpckms"], "data"],
  ["two cloud seals", { unseal: aws, formerUnseal: gcp }, ["awskms", "gcpckms"], "data"],
  ["PostgreSQL", { unseal: aws, storage: { backend: "postgresql" } }, ["awskms"], "home"],
])("installs each plugin where the server looks for it, with %s", (_, vault, seals, volume) => {
  const { attributes, blocks = [] } = parseHcl(vaultConfiguration(settings({ vault }).vault));
  const plugins = blocks.filter(({ type }) => type === "plugin");
  expect(plugins.map(({ labels }) => labels)).toEqual(seals.map((seal) => ["kms", seal]));
  const directory = attributes?.["plugin_directory"];
  expect(directory !== undefined).toBe(seals.length > 0);
  expect(installersOf(vault).map(({ args, volumeMounts }) => [args[2], volumeMounts])).toEqual(
    plugins.map(({ body }) => [
      `${String(directory)}/${String(body.attributes?.["command"])}`,
      [{ name: volume, mountPath: path.dirname(String(directory)) }],
    ]),
  );
});

it("installs no partial download, and downloads an installed plugin only once", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "seal-plugin-"));
  const at = (name: string): string => path.join(directory, name);
  try {
    const [{ command, args }] = installersOf({ unseal: aws }) as [
      ReturnType<typeof installersOf>[0],
    ];
    const [url = "", program = ""] = args;
    // As in the release, the program is not executable.
    writeFileSync(at(program), "#!/bin/sh\necho plugin\n");
    execFileSync("tar", ["-czf", "release.tar.gz", program], { cwd: directory });
    const install = (download: string): number | null => {
      writeFileSync(at("wget"), `#!/bin/sh\n${download}\n`, { mode: 0o755 });
      const env = { PATH: `${directory}:${process.env["PATH"] ?? ""}` };
      const words = [...command.slice(1), url, program, at("plugins/aws")];
      return spawnSync("/bin/sh", words, { cwd: directory, env }).status;
    };
    expect(install('head -c 60 release.tar.gz >"$4"')).not.toBe(0);
    expect(readdirSync(at("plugins"))).not.toContain("aws");
    expect(install('cp release.tar.gz "$4"')).toBe(0);
    expect(readdirSync(at("plugins"))).toEqual(["aws"]);
    expect(install("exit 1")).toBe(0);
    expect(execFileSync(at("plugins/aws"), { encoding: "utf8" })).toBe("plugin\n");
  } finally {
    rmSync(directory, { recursive: true });
  }
});
