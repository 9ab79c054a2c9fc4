import { once } from "node:events";
import { createServer } from "node:https";
import { json } from "node:stream/consumers";
import * as pulumi from "@pulumi/pulumi";
import { Vault } from "../../components/vault";
import { flavors, imageOf } from "../../components/vault/flavors";
import { accounts, breakGlassMount, vaultNamespace } from "../../components/vault/names";
import { type Json, type JsonObject, objectAt, textAt } from "../../config/json";
import { record } from "../../tests/support/record";
import { settings } from "../../tests/support/settings";
import { objectsOf, password } from "../daemons/renderedApp";
import type { Image } from "../realNode/images";
import { drillAddress } from "../realNode/network";
import { type Context, outcomeOfJob, type PodDrill, shellOf } from "./podDrill";
import { vaultChartObjects } from "./vaultChart";

const vaultImage: Image = { name: imageOf(flavors.vault), conda: ["vault=2.0"] };
const keyService = { host: "drill.test", port: 8_200 };

/** A stub of the transit engine that unseals Vault. The drill `vault` has a real one. */
async function startKeyService({ stage }: Context): Promise<void> {
  const tls = await stage.authority.sign({ subject: "CN=keys", names: [keyService.host] });
  const server = createServer(
    { cert: tls.certificatePem, key: tls.privateKeyPem },
    (request, response) => {
      void json(request).then(
        (body) => {
          if (request.headers["x-vault-token"] !== password) response.statusCode = 403;
          const ciphertext = `vault:v1:${textAt(body as Json, "plaintext")}`;
          const plaintext = textAt(body as Json, "ciphertext").split(":")[2];
          response.end(JSON.stringify({ data: { ciphertext, plaintext } }));
        },
        () => response.writeHead(400).end(),
      );
    },
  );
  await once(server.listen(keyService.port, drillAddress), "listening");
}

/** The objects in the namespace of Vault, and those of its chart. */
async function render(): Promise<readonly JsonObject[]> {
  const address = `https://${keyService.host}:${keyService.port}`;
  const stack = settings({
    vault: { flavor: "vault", unseal: { by: "transit", address, keyName: "hybrid" } },
  });
  const recorded = await record((opts) => {
    const secret = pulumi.secret(password);
    const auth = { unsealKeys: [], sealingCertificate: secret, sealingPrivateKey: secret };
    return new Vault(
      "vault",
      { settings: stack, auth, secrets: { vaultTransitToken: secret } },
      opts,
    );
  });
  return objectsOf(recorded).flatMap((one) => {
    if (one["name"] === flavors.vault.chart.release) {
      return vaultChartObjects(objectAt(one, "values", "server"));
    }
    const namespace = textAt(one, "metadata", one["kind"] === "Namespace" ? "name" : "namespace");
    return namespace === vaultNamespace ? [one] : [];
  });
}

export const vault: PodDrill = {
  name: "vault initialization",
  description:
    "the rendered Job initializes three Vault pods, and logs in with its service account",
  images: [vaultImage],
  run: async (context) => {
    const { stage } = context;
    await startKeyService(context);
    await stage.apply(await render());
    const job = () => outcomeOfJob(context, vaultNamespace);
    await context.eventually("the initialization", "Complete", job);
    const inVault = shellOf(context, vaultNamespace, "vault-0");
    const as = async (account: string, command: string): Promise<string> => {
      const jwt = await stage.kubectl("create", "token", "-n", vaultNamespace, account);
      return inVault(`export VAULT_ADDR=https://vault-active.vault.svc:8200
        VAULT_TOKEN=$(vault write -field=token auth/kubernetes/login role=admin jwt=${jwt.trim()}) &&
        export VAULT_TOKEN && ${command}`);
    };
    const recoveryKey = `vault read -field=init ${breakGlassMount}/recovery-key`;
    const stored = (await as(accounts.admin, recoveryKey)).match(/recovery_keys_b64|root_token/g);
    context.check("the administrator reads the recovery key", stored, ["recovery_keys_b64"]);
    const refusal = await as(accounts.configuration, "echo logged in");
    context.check("another account as administrator", refusal.includes("not authorized"), true);
    await context.eventually("voters", "3", () =>
      as(accounts.admin, "vault operator raft list-peers | grep -c true"),
    );
    // A changed configuration replaces the Job, which then has no root token.
    await stage.kubectl("delete", "job", "--all", "-n", vaultNamespace);
    await stage.apply(await render());
    await context.eventually("a second run of the Job", "Complete", job);
  },
};
