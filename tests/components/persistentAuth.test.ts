import * as pulumi from "@pulumi/pulumi";
import { databaseAccounts } from "../../components/galeraDns/credentials";
import { PersistentAuth } from "../../components/hybridCluster/persistentAuth";
import { machineSecrets } from "../support/machineSecrets";
import { record, type Recorded } from "../support/record";

const build = (opts: pulumi.ComponentResourceOptions): PersistentAuth =>
  new PersistentAuth(
    "auth",
    {
      talosVersion: "v1.13.9",
      sealingCertificate: pulumi.secret("certificate"),
      sealingPrivateKey: pulumi.secret("private key"),
      unsealKeyCount: 1,
    },
    opts,
  );

const secretsType = "talos:machine/secrets:Secrets";
const recorded = async (make: typeof build = build): Promise<readonly Recorded[]> => {
  const outputs = { machineSecrets: await machineSecrets() };
  return record((opts) => make(opts), {
    outputs: ({ type }) => (type === secretsType ? outputs : {}),
  });
};

describe("PersistentAuth", () => {
  it("protects all keys and passwords", async () => {
    const made = (await recorded()).filter(({ custom }) => custom);
    expect(made.map(({ name, opts }) => [name, opts.protect])).toEqual([
      ["auth", true],
      ["auth-unseal-key", true],
      ...databaseAccounts.map((account) => [`auth-database-${account}`, true]),
      ["auth-dns-api-key", true],
      ["auth-app-backups", true],
      ["auth-seed", true],
    ]);
  });

  it("keeps machine secrets when the Talos version changes", async () => {
    const secrets = (await recorded()).find(({ type }) => type === secretsType);
    expect(secrets?.opts.ignoreChanges).toEqual(["talosVersion"]);
  });

  it("marks all keys and passwords as secret", async () => {
    const values: pulumi.Output<unknown>[] = [];
    await recorded((opts) => {
      const auth = build(opts);
      values.push(
        auth.machineSecrets,
        auth.clientConfiguration,
        auth.sealingCertificate,
        auth.sealingPrivateKey,
        ...auth.unsealKeys,
        ...Object.values(auth.databasePasswords),
        auth.dnsApiKey,
        auth.seed,
        auth.keys.hex("purpose", "name"),
        auth.keys.text("purpose", "name", 20),
      );
      return auth;
    });
    const marks = await Promise.all(values.map((value) => pulumi.isSecret(value)));
    expect(marks).toEqual(values.map(() => true));
  });

  it("has no secrets in its own inputs", async () => {
    const component = (await recorded()).find(({ custom }) => !custom);
    expect(component?.inputs).toEqual({ talosVersion: "v1.13.9" });
  });

  it("creates an unseal key of 32 bytes", async () => {
    const key = (await recorded()).find(
      ({ type }) => type === "random:index/randomBytes:RandomBytes",
    );
    expect(key?.inputs["length"]).toBe(32);
  });
});
