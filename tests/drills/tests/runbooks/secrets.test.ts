import * as pulumi from "@pulumi/pulumi";
import { PersistentAuth } from "../../../../components/hybridCluster/persistentAuth";
import {
  backupSecretKeys,
  secretKeys,
  vaultSecretKeys,
} from "../../../../config/names/coreSecrets";
import { textOf } from "../../harness/runbooks/page";
import { machineSecrets } from "../../../support/machineSecrets";
import { record } from "../../../support/record";

/** The secrets in the first column of the runbook's table. */
const documented = new Set(
  textOf("rotate-secrets.md")
    .split("\n")
    .filter((line) => line.startsWith("|"))
    .flatMap((line) => [...(line.split("|")[1] ?? "").matchAll(/`([^`]+)`/g)])
    .map(([, name = ""]) => name),
);

describe("the runbook of rotations", () => {
  it("has a row for every secret that a stack file may hold", () => {
    const given: readonly string[] = [...secretKeys, ...backupSecretKeys, ...vaultSecretKeys];
    expect(given.filter((key) => !documented.has(key))).toEqual([]);
  });

  it("has a row for every secret that the program generates", async () => {
    const args = {
      talosVersion: "v1.13.9",
      sealingCertificate: pulumi.secret("certificate"),
      sealingPrivateKey: pulumi.secret("private key"),
      unsealKeyCount: 1,
    };
    const outputs = { machineSecrets: await machineSecrets() };
    const made = await record((opts) => new PersistentAuth("main-auth", args, opts), {
      outputs: ({ type }) => (type === "talos:machine/secrets:Secrets" ? outputs : {}),
    });
    const names = made.filter(({ custom }) => custom).map(({ name }) => name);
    expect(names.filter((name) => !documented.has(name))).toEqual([]);
  });
});
