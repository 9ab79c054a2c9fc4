import { readFileSync, writeFileSync } from "node:fs";
import { textAt, valueAt } from "../../../../base/json";
import { vaultLeak, vaultRoot, vaultUnseal } from "../../harness/runbooks/services";
import { at, runStep, shamirUnsealed } from "../../grounds/daemons/vault/configuration";
import type { VaultServer } from "../../grounds/daemons/vault/server";
import { healthy, type VaultContext, type VaultDrill } from "../../grounds/daemons/vault/stage";

const becomes = (context: VaultContext, server: VaultServer, state: string): Promise<void> =>
  context.eventually(`${server.pod} is ${state}`, state, () => server.state());

const growing: VaultDrill = {
  name: "growth",
  description: "one server becomes three, which keep its secret without it",
  run: async (context) => {
    const { stage } = context;
    const [first, ...others] = stage.servers;
    if (first === undefined) throw new RangeError("the stage has no server");
    const secret = "services/data/first-day";
    await stage.startOver(stage.settings, 1);
    await stage.initialize(stage.settings, 1);
    await (await stage.admin()).request("POST", secret, { data: { key: "kept" } });

    for (const server of others) server.start();
    for (const server of others) await becomes(context, server, "standby");
    // The rollout restarts the first pod, possibly before the others vote.
    await first.restart();
    await stage.initialize();
    await healthy(context);
    await first.stop("SIGKILL");
    await context.eventually("the new servers return the secret", "kept", async () => {
      const { body } = await (await stage.admin()).request("GET", secret);
      return textAt(body, "data", "data", "key");
    });
    first.start();
    await healthy(context);
  },
};

const recoveryKey: VaultDrill = {
  name: "recovery key",
  description: "the recovery key generates a root token and can be rotated",
  run: async (context) => {
    const { stage } = context;
    const generateRoot = async (): Promise<string> => {
      await stage.runAsAdmin(vaultRoot.recoveryKey);
      const key = readFileSync(at("keys", "recovery-key"), "utf8");
      const VAULT_TOKEN = await stage.runAsAdmin(vaultRoot.makeRoot);
      const lookUp = () => stage.client(VAULT_TOKEN).request("GET", "auth/token/lookup-self");
      const policies = valueAt((await lookUp()).body, "data", "policies");
      context.check("the recovery key generates a root token", policies, ["root"]);
      await runStep(vaultRoot.giveUp, { VAULT_TOKEN });
      context.check("the root token is revoked", (await lookUp()).status, 403);
      return key;
    };
    const first = await generateRoot();
    await stage.runAsAdmin(vaultRoot.rotateRecoveryKey);
    context.check("the rotated key is another one", (await generateRoot()) === first, false);
  },
};

const leaked: VaultDrill = {
  name: "leaked key",
  description: "a leaked value is replaced and destroyed, and tokens are revoked",
  run: async (context) => {
    const { stage } = context;
    const [SERVICE, secret] = ["leaked", "services/data/leaked"];
    const [old, replacement] = ["leaked-value", "replacement-value"];
    const data = { key: old, other: "unchanged" };
    await (await stage.admin()).request("POST", secret, { data });
    const token = await stage.adminToken();
    const reader = stage.client(token);
    writeFileSync(at("new-value"), replacement);
    await stage.runAsAdmin(vaultLeak.change, { SERVICE, KEY: "key" });
    const current = valueAt((await reader.request("GET", secret)).body, "data", "data");
    context.check("only the leaked value is replaced", current, { ...data, key: replacement });
    await stage.runAsAdmin(vaultLeak.destroy, { SERVICE, VERSION: "1" });
    const { status } = await reader.request("GET", `${secret}?version=1`);
    context.check("the leaked value is destroyed", status, 404);
    await stage.runAsAdmin(vaultLeak.revokeLogins);
    context.check("tokens are revoked", (await reader.request("GET", secret)).status, 403);
    const log = stage.servers.map((server) => server.log).join("");
    context.check("the audit log contains the requests", log.includes(secret), true);
    const found = [old, replacement, token].filter((text) => log.includes(text));
    context.check("the audit log contains no value and no token", found, []);
  },
};

export const manualUnseal: VaultDrill = {
  name: "opened by people",
  description: "three of five key shares unseal a server; the job waits for the first root token",
  run: async (context) => {
    const { stage } = context;
    await stage.startOver(shamirUnsealed());
    const [first, ...others] = stage.servers;
    if (first === undefined) throw new RangeError("there are no servers");
    await becomes(context, first, "not initialized");
    const job = stage.initialize(shamirUnsealed());
    await runStep(vaultUnseal.initialize, { VAULT_ADDR: first.url });
    const { unseal_keys_b64: shares, root_token: rootToken } = JSON.parse(
      readFileSync(at("init.json"), "utf8"),
    ) as { readonly unseal_keys_b64: readonly string[]; readonly root_token: string };
    const unseal = async (server: VaultServer): Promise<void> => {
      await becomes(context, server, "sealed");
      for (const share of shares.slice(0, 3)) {
        writeFileSync(at("share"), share);
        await runStep(vaultUnseal.unseal, { VAULT_ADDR: server.url });
      }
    };
    for (const server of [first, ...others]) await unseal(server);
    await runStep(vaultUnseal.keep);
    context.check("the job configures Vault", (await job).endsWith("done"), true);
    const lookUp = await stage.client(rootToken).request("GET", "auth/token/lookup-self");
    context.check("the job revokes the root token", lookUp.status, 403);
    await first.restart();
    await unseal(first);
    await healthy(context);
  },
};

/** The procedures of the runbooks that keep the seal. */
export const procedures = [growing, recoveryKey, leaked];
