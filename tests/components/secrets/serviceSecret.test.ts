import {
  createGeneratedSecret,
  externalSecretSpec,
  pushSecretSpec,
  refreshInterval,
} from "../../../components/vault/secrets/serviceSecret";
import { record } from "../../support/record";
import { settings } from "../../support/settings";

const { refresh } = settings().vault;

describe("secret of a service", () => {
  it.each([
    ["apiKey", "60s"],
    ["other", "8760h"],
  ] as const)("of class %s is updated from Vault every %s", (secretClass, interval) => {
    expect(refreshInterval(secretClass, refresh)).toBe(interval);
  });

  it("contains all keys of the Vault entry and is retained if the entry is deleted", () => {
    const args = { service: "ollama", namespace: "ai", secretClass: "apiKey", refresh } as const;
    expect(externalSecretSpec(args)).toMatchObject({
      refreshPolicy: "Periodic",
      refreshInterval: "60s",
      secretStoreRef: { name: "vault", kind: "ClusterSecretStore" },
      target: { name: "ollama", creationPolicy: "Owner", deletionPolicy: "Retain" },
      dataFrom: [{ extract: { key: "ollama" } }, { extract: { key: "ollama" } }],
    });
  });

  it("gets a generated value only if the Vault entry does not exist", () => {
    expect(pushSecretSpec("ollama", "key")).toMatchObject({
      updatePolicy: "IfNotExists",
      deletionPolicy: "None",
      secretStoreRefs: [{ name: "vault-seeding", kind: "ClusterSecretStore" }],
      data: [{ match: { secretKey: "key", remoteRef: { remoteKey: "ollama", property: "key" } } }],
    });
  });

  it("is read after the generated value was written", async () => {
    const resources = await record((opts) =>
      createGeneratedSecret(
        "key",
        { service: "ollama", namespace: "ai", secretClass: "apiKey", refresh, secretKey: "key" },
        opts,
      ),
    );
    expect(
      resources.map(({ type, name, dependsOn }) => [type.split(":").at(-1), name, dependsOn]),
    ).toEqual([
      ["Password", "key-generator", []],
      ["PushSecret", "key-seed", ["key-generator"]],
      ["ExternalSecret", "key", ["key-seed"]],
    ]);
  });
});
