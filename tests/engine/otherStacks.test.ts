import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { givenSecrets } from "../support/givenSecrets";
import { EngineProject, root } from "../support/engine";
import { merged } from "../support/settings";

/*
 * The policy pack must accept the optional settings that the prod stack does not use.
 */

const configOf = (text: string): object => (parse(text) as { readonly config: object }).config;
const production = configOf(readFileSync(path.join(root, "Pulumi.prod.yaml"), "utf8"));
const bucket = { bucket: "backups", endpoint: "https://s3.example.net" };
const recipients = ["age1dt2xh0uzrlrkp338a60xttpgx89cr4ydf9qanf3c9qsmvg0p65lsxk0tj5"];

const stacks = [
  {
    what: "all backups, a transit seal and oauth2-proxy",
    settings: {
      "hybrid:cluster": { etcd: { snapshots: { ...bucket, recipients } } },
      "hybrid:dns": { backup: bucket },
      "hybrid:vault": {
        snapshots: bucket,
        unseal: { by: "transit", address: "https://keys.example.org", keyName: "hybrid" },
      },
      "hybrid:inference": {
        proxy: {
          kind: "oauth2-proxy",
          issuerUrl: "https://id.example.org",
          clientId: "models",
          adminGroup: "owners",
        },
      },
    },
    makes: ["hybrid-etcd-job", "hybrid-dns-backup-job", "hybrid-vault-snapshot"],
  },
  {
    what: "HashiCorp Vault with AWS KMS and OIDC, Caddy, and NVIDIA's operator",
    settings: {
      "hybrid:vault": {
        flavor: "vault",
        unseal: { by: "awskms", region: "us-west-2", kmsKeyId: "key" },
        oidc: {
          issuer: "https://id.example.org",
          clientId: "vault",
          groups: { admin: ["owners"] },
        },
      },
      "hybrid:inference": { gpuStack: "gpu-operator", proxy: { kind: "caddy", limits: "none" } },
    },
    makes: ["hybrid-inference-gpu-operator", "hybrid-inference-proxy"],
  },
  {
    what: "Vault on PostgreSQL with Shamir unseal keys",
    settings: {
      "hybrid:vault": {
        flavor: "vault",
        storage: { backend: "postgresql" },
        unseal: { by: "shamir" },
      },
    },
    makes: ["hybrid-vault-initialization"],
  },
];

describe("a stack with", () => {
  let project: EngineProject;
  beforeAll(() => {
    project = EngineProject.ofProgram();
    project.createStack("test");
  });
  afterAll(() => {
    project.dispose();
  });

  it.each(stacks)("$what passes the policy pack", async ({ settings, makes }) => {
    const config = merged(production, settings) as Readonly<Record<string, unknown>>;
    project.configure("test", config, givenSecrets());
    const pack = path.join(root, "policies");
    const args = ["preview", "--stack", "test", "--policy-pack", pack];
    const { code, stdout } = await project.pulumi(args);

    expect(stdout.match(/\[mandatory\].*\n.*\n.*/g)).toBeNull();
    expect(stdout).toContain("hybrid-cluster@v");
    for (const name of makes) expect(stdout).toContain(name);
    expect(code).toBe(0);
  });
});
