import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { ConfigError } from "../../config/problems/configError";
import { newestTalos } from "../../catalog/talosVersions";
import { loadConfig } from "../../platform/stackFile/load";
import { findingLines, pathFinding } from "../../config/problems/finding";
import { prodNodes, settings, settingsInput } from "../support/settings";

const secrets = {
  hcloudToken: "cloud-hunter2",
  hcloudCsiToken: "driver-hunter2",
  proxmoxApiToken: "root@pam!hunter2",
  sealingCertificate: "certificate-hunter2",
  sealingPrivateKey: "key-hunter2",
};

/** Sets the configuration as the engine does: maps and lists as JSON text. */
function setConfig(
  sections: Record<string, unknown>,
  flat: Record<string, string> = secrets,
): void {
  const texts = Object.entries(sections).map(([key, value]) => [
    `hybrid:${key}`,
    typeof value === "string" ? value : JSON.stringify(value),
  ]);
  const plain = Object.entries(flat).map(([key, value]) => [`hybrid:${key}`, value]);
  const all = Object.fromEntries([...texts, ...plain]) as Record<string, string>;
  pulumi.runtime.setAllConfig(
    all,
    Object.keys(flat).map((key) => `hybrid:${key}`),
  );
}

function loadError(): ConfigError {
  try {
    loadConfig();
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
  throw new Error("expected a ConfigError");
}

describe("loadConfig", () => {
  it("reads dns.provider without the list of features", () => {
    const provider = { name: "cloudflare", zones: ["example.net"] };
    setConfig(settingsInput({ dns: { provider } }), { ...secrets, dnsToken: "dns-hunter2" });
    expect(loadConfig().settings.dns.provider).toMatchObject(provider);
  });

  test("returns settings and encrypted secrets", async () => {
    setConfig(settingsInput());
    const loaded = loadConfig();
    expect(loaded.settings).toEqual(settings());
    for (const [key, value] of Object.entries(secrets)) {
      const output = loaded.secrets[key as keyof typeof secrets];
      await expect(pulumi.isSecret(output)).resolves.toBe(true);
      await expect(new Promise((resolve) => output.apply(resolve))).resolves.toBe(value);
    }
  });

  test("reads the files that the configuration names, and reports their lines", () => {
    const [start, directory] = [process.cwd(), mkdtempSync(path.join(tmpdir(), "hybrid-load-"))];
    const zones = [{ name: "example.org", file: "a.zone" }];
    try {
      process.chdir(directory);
      setConfig({ ...settingsInput(), dns: { ...(settingsInput()["dns"] as object), zones } });
      writeFileSync("a.zone", "a A 192.0.2.1\n");
      expect(loadConfig().settings.dns.zones[0]?.records).toMatchObject([{ name: "a" }]);
      writeFileSync("a.zone", "\na A none\n");
      expect(loadError().message).toContain("a.zone, line 2: expected an IPv4 address");
    } finally {
      process.chdir(start);
      rmSync(directory, { recursive: true });
    }
  });

  test("warns that an encrypted setting is in clear in the state, and not of a secret", () => {
    const [start, directory] = [process.cwd(), mkdtempSync(path.join(tmpdir(), "hybrid-load-"))];
    const warn = jest
      .spyOn(jest.requireActual<typeof pulumi.log>("@pulumi/pulumi/log"), "warn")
      .mockResolvedValue();
    try {
      process.chdir(directory);
      writeFileSync(
        "Pulumi.stack.yaml",
        "config:\n  hcloudToken: {secure: v1:x}\n  certificates: {email: {secure: v1:x}}\n",
      );
      setConfig(settingsInput());
      loadConfig();
      expect(warn.mock.calls).toEqual([
        [expect.stringMatching(/^hybrid:certificates\.email: .* state .* in clear\n.* line 3 /)],
      ]);
    } finally {
      warn.mockRestore();
      process.chdir(start);
      rmSync(directory, { recursive: true });
    }
  });

  test("requires the S3 credentials if a bucket is configured", async () => {
    const withBackup = settingsInput({
      dns: { backup: { bucket: "backups", endpoint: "https://s3.example.org" } },
    });
    setConfig(withBackup);
    expect(loadError().message).toBe(
      [
        "Pulumi.stack.yaml has 2 problems:",
        "  hybrid:backupAccessKeyId: is missing, expected a secret",
        "    fix: hybrid secret set backupAccessKeyId --stack stack",
        "  hybrid:backupSecretKey: is missing, expected a secret",
        "    fix: hybrid secret set backupSecretKey --stack stack",
      ].join("\n"),
    );
    const keys = { backupAccessKeyId: "id-hunter2", backupSecretKey: "backup-hunter2" };
    setConfig(withBackup, { ...secrets, ...keys });
    const { backup } = loadConfig().secrets;
    expect(Object.keys(backup ?? {})).toEqual(Object.keys(keys));
    for (const output of Object.values(backup ?? {})) {
      await expect(pulumi.isSecret(output)).resolves.toBe(true);
    }
  });

  test("reports missing secrets with their commands", () => {
    setConfig(settingsInput(), {});
    expect(loadError().message).toBe(
      [
        "Pulumi.stack.yaml has 5 problems:",
        "  hybrid:hcloudToken: is missing, expected a secret",
        "    fix: hybrid secret set hcloudToken --stack stack",
        "  hybrid:hcloudCsiToken: is missing, expected a secret",
        "    fix: hybrid secret set hcloudCsiToken --stack stack",
        "  hybrid:proxmoxApiToken: is missing, expected a secret",
        "    fix: hybrid secret set proxmoxApiToken --stack stack",
        "  hybrid:sealingCertificate: is missing, expected a secret",
        "    fix: hybrid secret generate --stack stack",
        "  hybrid:sealingPrivateKey: is missing, expected a secret",
        "    fix: hybrid secret generate --stack stack",
      ].join("\n"),
    );
  });

  test("reports the missing secret of an application beside an invalid setting", () => {
    const apps = [{ name: "git", use: "gitea", secrets: { SMTP: { config: "smtp" } } }];
    setConfig(settingsInput({ apps, certificates: { email: "nobody" } }));
    expect(loadError().problems.map(({ path }) => path)).toEqual(["certificates.email", "apps"]);
  });

  test("rejects an empty secret", () => {
    setConfig(settingsInput(), { ...secrets, hcloudToken: "\n" });
    expect(loadError().problems.map(({ path }) => path)).toEqual(["hcloudToken"]);
  });

  test("rejects a misspelt secret without printing its value", () => {
    const { hcloudToken, ...others } = secrets;
    setConfig(settingsInput(), { ...others, hcloudTokn: hcloudToken });
    const { message } = loadError();
    expect(message).toContain('hybrid:hcloudTokn: unknown key; did you mean "hcloudToken"?');
    expect(message).not.toContain("hunter2");
  });

  test("rejects a section that is not a map", () => {
    setConfig(settingsInput({ cluster: "{name: hybrid" }));
    expect(loadError().problems.map(({ path, message }) => `${path}: ${message}`)).toEqual([
      'cluster: expected a map, got "{name: hybrid"',
    ]);
  });

  test("ignores keys of other namespaces", () => {
    setConfig(settingsInput());
    pulumi.runtime.setConfig("hcloud:token", "of another program");
    expect(loadConfig().settings).toEqual(settings());
  });

  test("reports all required keys of an empty configuration", () => {
    setConfig({}, {});
    expect(loadError().problems.map(({ path }) => path)).toEqual([
      "cluster",
      "nodes",
      "certificates",
      "hcloudToken",
      "hcloudCsiToken",
      "proxmoxApiToken",
      "sealingCertificate",
      "sealingPrivateKey",
    ]);
  });

  test("throws an error that Pulumi prints without a stack trace", () => {
    setConfig({}, {});
    expect(pulumi.RunError.isInstance(loadError())).toBe(true);
    expect(loadError()).toBeInstanceOf(pulumi.RunError);
  });
});

test("the error lists all problems with path, value and fix", () => {
  const { hcloudToken: missing, ...present } = secrets;
  expect(missing).toBeDefined();
  const { vpsCp0, vpsCp1, homeCp0, homeWorker0, homeGpu0 } = prodNodes;
  setConfig(
    {
      ...settingsInput({
        cluster: { talosVersion: "v1.15.0", etcd: { electionMilliseconds: 1_000 } },
        network: { adminCidrs: ["0.0.0.0/0"], podCidr: "10.2.0.0/17" },
        sites: { home: { underlayMtuBytes: 1_280 } },
        nodes: [
          vpsCp0,
          { ...vpsCp1, serverType: "cx99" },
          homeCp0,
          { ...homeWorker0, name: homeCp0.name },
          { ...homeGpu0, memoryMiB: 16_384 },
        ],
      }),
      gatway: { hostnames: [] },
    },
    present,
  );
  expect(loadError().message).toBe(
    [
      "Pulumi.stack.yaml has 10 problems:",
      '  hybrid:gatway: unknown key; did you mean "gateway"?',
      "    fix: in Pulumi.stack.yaml, move what you need to hybrid:gateway, then remove this key",
      '  hybrid:nodes[1].serverType: expected one of cpx11, cpx21, cpx31, cpx41, cpx51, ccx13, ccx23, ccx33, cpx22, cpx32, cpx42, cpx52, cpx62, cx23, cx33, cx43, cx53, got "cx99"',
      "    fix: pulumi config set --stack stack --path 'hybrid:nodes[1].serverType' cpx31",
      `  hybrid:cluster.talosVersion: expected a release of Talos 1.13, 1.14, got "v1.15.0"; the program's machine configs are not validated for newer releases`,
      `    fix: pulumi config set --stack stack --path hybrid:cluster.talosVersion ${newestTalos}`,
      "  hybrid:cluster.etcd.electionMilliseconds: expected at least 2500 (ten heartbeats of 250), got 1000",
      "    fix: pulumi config set --stack stack --path hybrid:cluster.etcd.electionMilliseconds 2500",
      '  hybrid:network.podCidr: expected a network that overlaps no other, got "10.2.0.0/17", which overlaps hybrid:sites.home.lanCidr "10.2.0.0/16"',
      "    fix: pulumi config set --stack stack --path hybrid:network.podCidr '<unused network>'",
      '  hybrid:network.adminCidrs[0]: expected /8 or smaller, got "0.0.0.0/0"; the Kubernetes and Talos APIs must not be open to the internet',
      "    fix: pulumi config set --stack stack --path 'hybrid:network.adminCidrs[0]' '<your public IPv4 address>/32'",
      "  hybrid:sites.home.underlayMtuBytes: expected 1360 to 9000, got 1280; KubeSpan needs 1280 bytes and adds 80 to each packet",
      "    fix: pulumi config set --stack stack --path hybrid:sites.home.underlayMtuBytes 1500",
      '  hybrid:nodes[3].name: expected a unique name, got "talos-pve-cp-0", which hybrid:nodes[2].name uses',
      "    fix: pulumi config set --stack stack --path 'hybrid:nodes[3].name' '<unused name>'",
      "  hybrid:nodes[4].memoryMiB: expected at least 18432 (model server 16384, system 2048), got 16384",
      "    fix: pulumi config set --stack stack --path 'hybrid:nodes[4].memoryMiB' 18432",
      ...findingLines(pathFinding("pods-fit-into-memory", "nodes[4].memoryMiB")).map(
        (line) => `    ${line}`,
      ),
      "  hybrid:hcloudToken: is missing, expected a secret",
      "    fix: hybrid secret set hcloudToken --stack stack",
    ].join("\n"),
  );
});
