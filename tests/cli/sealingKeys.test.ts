import { generateKeyPairSync, publicEncrypt } from "node:crypto";
import { parseDocument } from "yaml";
import type { JsonObject } from "../../base/json";
import { PassphraseCipher } from "../../base/secrets/passphraseCipher";
import { keyringOf, sealingKeysIn } from "../../base/secrets/sealingKeys";
import { closeFakes, deployedProject, FakeCluster, fakeStackFile } from "../support/fakeCluster";
import { runHybrid } from "../support/runHybrid";
import { newSealingPair, type SealingPair } from "../support/sealingPairs";

const cipher = new PassphraseCipher("passphrase");

let first: SealingPair, second: SealingPair;
let cluster: FakeCluster;
beforeAll(async () => {
  [first, second] = await Promise.all([newSealingPair(), newSealingPair()]);
});
beforeEach(async () => {
  cluster = await FakeCluster.start();
});
afterEach(closeFakes);

/** @returns also the secrets that it has set, in their order */
async function secret(line: string, certificate: string, privateKeys: string, input = "") {
  const file = parseDocument(fakeStackFile());
  file.set("encryptionsalt", cipher.encryptionSalt);
  for (const [key, value] of Object.entries({
    sealingCertificate: certificate,
    sealingPrivateKey: privateKeys,
  }))
    file.setIn(["config", `hybrid:${key}`], { secure: cipher.encrypt(value) });
  const stored = new Map<string, string>();
  const result = await runHybrid(`secret ${line} --stack main`, {
    directory: deployedProject(cluster, file.toString()),
    env: { PULUMI_CONFIG_PASSPHRASE: "passphrase" },
    input,
    programs: {
      pulumi: (args, options) => {
        stored.set(args.at(-1) ?? "", String(options.input));
        return {};
      },
    },
  });
  const keys = sealingKeysIn(stored.get("hybrid:sealingPrivateKey") ?? "").map(
    ({ fingerprint }) => fingerprint,
  );
  return { ...result, stored, keys };
}

it("sets a private key beside the former one, and each key once", async () => {
  const both = [first.fingerprint, second.fingerprint];
  expect(
    (await secret("set sealingPrivateKey", first.certificate, first.key, second.key)).keys,
  ).toEqual(both);
  const { stored } = await secret(
    "set sealingPrivateKey",
    first.certificate,
    first.key + second.key,
    second.key,
  );
  expect(stored.get("hybrid:sealingPrivateKey")).toBe(first.key + second.key);
});

it("refuses what the controller cannot read", async () => {
  const pem = { type: "pkcs8", format: "pem" } as const;
  const ofCurve = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export(pem);
  const encrypted = generateKeyPairSync("rsa", { modulusLength: 1_024 }).privateKey.export({
    ...pem,
    cipher: "aes-128-cbc",
    passphrase: "x",
  });
  const cases = [
    ["sealingPrivateKey", ofCurve],
    ["sealingPrivateKey", encrypted],
    ["sealingPrivateKey", second.certificate],
    ["sealingCertificate", second.key],
  ] as const;
  for (const [key, value] of cases) {
    const { code, stderr, stored } = await secret(
      `set ${key}`,
      first.certificate,
      first.key,
      value,
    );
    expect([code, stderr, stored.size]).toEqual([
      2,
      expect.stringContaining(`${key}: expected`),
      0,
    ]);
  }
});

it("rotates the private key before the certificate, and keeps the former keys", async () => {
  const { stored, output } = await secret(
    "generate --rotate",
    second.certificate,
    first.key + second.key,
  );
  expect([...stored.keys()]).toEqual(["hybrid:sealingPrivateKey", "hybrid:sealingCertificate"]);
  const [privateKeys = "", certificate = ""] = stored.values();
  const { current, former } = keyringOf(certificate, privateKeys);
  expect(current).toBeDefined();
  expect(former.map(({ fingerprint }) => fingerprint)).toEqual([
    first.fingerprint,
    second.fingerprint,
  ]);
  expect(output).not.toContain("PRIVATE KEY");
});

describe("hybrid secret retire", () => {
  const deploy = ({ certificate }: SealingPair): void => {
    cluster.set("/api/v1/namespaces/kube-system/secrets/sealed-secrets-key-fixed", {
      data: { "tls.crt": btoa(certificate) },
    });
  };
  const sealed = ({ certificate }: SealingPair, label: string): string => {
    const sessionKey = publicEncrypt(
      { key: certificate, oaepHash: "sha256", oaepLabel: Buffer.from(label) },
      Buffer.alloc(32),
    );
    return Buffer.concat([
      Buffer.from([0, sessionKey.length]),
      sessionKey,
      Buffer.from("rest"),
    ]).toString("base64");
  };
  const add = (name: string, encryptedData: JsonObject, scope = "none"): void => {
    const metadata = { annotations: { [`sealedsecrets.bitnami.com/${scope}`]: "true" } };
    cluster.set(`/apis/bitnami.com/v1alpha1/namespaces/wiki/sealedsecrets/${name}`, {
      metadata,
      spec: { encryptedData },
    });
  };
  const retire = (answer: string) =>
    secret("retire", second.certificate, first.key + second.key, answer);

  it("lists what needs a former key in any scope, and changes nothing without consent", async () => {
    deploy(second);
    add("current", { a: sealed(second, "wiki/current") });
    add("damaged", { a: "" });
    add("mixed", { a: sealed(second, "wiki/mixed"), b: sealed(first, "wiki/mixed") });
    add("namespace", { a: sealed(first, "wiki") }, "namespace-wide");
    add("wide", { a: sealed(first, "") }, "cluster-wide");
    const { code, stdout, stored } = await retire("no");
    expect([code, stdout.match(/wiki\/\w+/g), stored.size]).toEqual([
      1,
      ["wiki/mixed", "wiki/namespace", "wiki/wide"],
      0,
    ]);
  });

  it("keeps only the current key", async () => {
    deploy(second);
    const { code, keys } = await retire("yes");
    expect([code, keys]).toEqual([0, [second.fingerprint]]);
  });

  it("refuses before the rotation is deployed", async () => {
    deploy(first);
    const { stderr, stored } = await retire("yes");
    expect([stderr, stored.size]).toEqual([
      expect.stringContaining("first run 'hybrid up --stack main'"),
      0,
    ]);
  });

  it("refuses if the certificate has no key, because every key would count as former", async () => {
    const { code, stored } = await secret("retire --yes", second.certificate, first.key);
    expect([code, stored.size]).toEqual([1, 0]);
  });
});
