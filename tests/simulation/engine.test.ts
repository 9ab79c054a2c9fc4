import { parse } from "yaml";
import { dummyStackFile, secretsInClear } from "../../simulation/engine/dummyStack";
import { offlineEnvironment } from "../../simulation/engine/offlineEnvironment";

describe("dummyStackFile", () => {
  it("gives the unset secrets of applications a dummy", () => {
    const text = [
      "config:",
      "  hybrid:apps:",
      "    - name: app",
      "      image: ghcr.io/me/app:1.0.0",
      "      site: home",
      "      secrets: { DB_PASSWORD: { config: db }, KEY: { generate: 32 } }",
      "      pullSecret: { registry: ghcr.io, username: me, config: token }",
    ].join("\n");
    expect(dummyStackFile(text).match(/apps:\w+: .*/g)).toEqual([
      "apps:db: dummy",
      "apps:token: dummy",
    ]);
  });

  it("keeps the quotes of texts that the engine would read as dates or numbers", () => {
    const text = 'config:\n  hybrid:a: {date: "2026-01-03", text: "1_000", number: 8_192}\n';
    expect(dummyStackFile(text)).toContain(
      'hybrid:a:\n    date: "2026-01-03"\n    text: "1_000"\n    number: 8192\n',
    );
  });

  it("adds the secrets that a bucket needs", () => {
    const text = "config: {vault: {snapshots: {bucket: a-b, endpoint: https://s3.example.net/}}}";
    expect(dummyStackFile(text)).toContain("hybrid:backupSecretKey: dummy");
  });

  it("replaces all encrypted values with dummies, and keeps all other settings", () => {
    const nodes = [{ name: "a", memoryMiB: 8192 }];
    const text = dummyStackFile(
      JSON.stringify({
        encryptionsalt: "v1:salt",
        config: {
          "hybrid:hcloudToken": { secure: "v1:cipher" },
          "hybrid:other": { list: [{ secure: "v1:cipher" }, { key: "kept" }] },
          "hybrid:nodes": nodes,
        },
      }),
    );
    expect(text).not.toMatch(/v1:|secure|encryptionsalt/);
    expect((parse(text) as { config: unknown }).config).toMatchObject({
      "hybrid:hcloudToken": expect.stringMatching(/^.{64}$/) as string,
      "hybrid:other": { list: ["dummy", { key: "kept" }] },
      "hybrid:nodes": nodes,
    });
  });
});

describe("secretsInClear", () => {
  it.each([
    ["a-real-token", ["hybrid:hcloudToken"]],
    [{ secure: "v1:cipher" }, []],
  ])("returns the keys of secrets that are not encrypted: %j", (value, inClear) => {
    const text = JSON.stringify({ config: { "hybrid:hcloudToken": value } });
    expect(secretsInClear(text)).toEqual(inClear);
  });
});

it("removes the user's accounts, clusters and state from the environment of an offline engine", () => {
  const names = ["PULUMI_ACCESS_TOKEN", "HCLOUD_TOKEN", "PROXMOX_VE_API_TOKEN", "KUBECONFIG"];
  const excluded = Object.fromEntries(names.map((name) => [name, "mine"]));
  const inherited = { ...excluded, LANG: "C", PATH: "/bin", PULUMI_HOME: "/mine", TMPDIR: "/tmp" };
  const env = offlineEnvironment("/root", { home: "/lab/home", state: "/lab/state" }, inherited);
  expect(Object.keys(env)).not.toEqual(
    expect.arrayContaining([expect.stringMatching(/TOKEN|KUBE/)]),
  );
  expect(env).toMatchObject({
    LANG: "C",
    PATH: "/root/.tools/bin:/root/.tools/restic/bin:/root/node_modules/.bin:/bin",
    NO_PROXY: "127.0.0.1,localhost",
    PULUMI_HOME: "/lab/home",
    PULUMI_BACKEND_URL: "file:///lab/state",
    TMPDIR: "/lab/home",
  });
});
