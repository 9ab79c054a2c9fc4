import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { accounts } from "../../../../components/vault/names";
import { sourceFile } from "../../../../components/shared/uploads/bucketUpload";
import { saveScript } from "../../../../components/vault/snapshots";
import { textAt } from "../../../../base/json";
import { isOlder, minorOf } from "../../../../base/versions";
import { vaultPodLost, vaultRestore } from "../../harness/runbooks/services";
import { at, flavor, runStep } from "../../grounds/daemons/vault/configuration";
import { VaultClient, type VaultServer } from "../../grounds/daemons/vault/server";
import {
  failureTolerance,
  healthy,
  type VaultContext,
  type VaultDrill,
} from "../../grounds/daemons/vault/stage";

const secret = "services/data/restored";

async function valueIn({ stage }: VaultContext): Promise<string> {
  return textAt((await (await stage.admin()).request("GET", secret)).body, "data", "data", "key");
}

/** Runs the script of the CronJob. @returns the file */
async function takeSnapshot(context: VaultContext): Promise<string> {
  const { stage } = context;
  await (await stage.admin()).request("POST", secret, { data: { key: "before" } });
  const folder = mkdtempSync(at("snapshots-"));
  writeFileSync(at("snapshot-jwt"), await stage.issueToken(accounts.snapshot));
  await runStep(saveScript(flavor, at("snapshot-jwt"), folder));
  const source = readFileSync(path.join(folder, sourceFile), "utf8");
  context.check("its source is a UUID", /^[0-9a-f-]{36}\n$/.test(source), true);
  return path.join(folder, readdirSync(folder).find((name) => name.endsWith(".snap")) ?? "");
}

/** The runbook before its restart. */
async function restore(context: VaultContext, SNAPSHOT: string): Promise<void> {
  const { stage } = context;
  await stage.runAsAdmin(vaultRestore.restore, { SNAPSHOT });
  await context.eventually("the secret is restored", "before", () => valueIn(context));
  const VAULT_TOKEN = await stage.adminToken();
  await context.eventually("all servers have the same index", 1, async () => {
    const state = await runStep(vaultPodLost.look, { VAULT_TOKEN });
    return new Set(state.match(/Last Index: +\d+/g)).size;
  });
}

async function restoreIntoNewVault(context: VaultContext): ReturnType<typeof healthy> {
  const snapshot = await takeSnapshot(context);
  await context.stage.startOver();
  await context.stage.initialize();
  const servers = await healthy(context);
  context.check("the new Vault is empty", await valueIn(context), "");
  await restore(context, snapshot);
  return servers;
}

const restart = (servers: readonly VaultServer[]): Promise<unknown> =>
  Promise.all(servers.map((server) => server.restart()));

export const restoring: VaultDrill = {
  name: "restore",
  description:
    "all disks are lost; a new Vault takes the data of a snapshot, and tolerates a failure",
  run: async (context) => {
    const { stage } = context;
    await restoreIntoNewVault(context);
    const deleted = (await runStep(vaultRestore.restart)).split(/\s/);
    await restart(
      stage.servers.filter(
        ({ pod }) => deleted.includes("component=server") || deleted.includes(pod),
      ),
    );
    const { active } = await healthy(context);
    await active.stop("SIGTERM");
    await context.eventually("the standbys return the secret", "before", () => valueIn(context));
    active.start();
    await stage.initialize();
    await healthy(context);
  },
};

export const updating: VaultDrill = {
  name: "update",
  description:
    "the pinned version opens the Raft data of the former one, a server at a time, and restores its snapshot",
  run: async (context) => {
    const { stage } = context;
    const versionOf = async ({ url }: VaultServer): Promise<string> =>
      textAt((await new VaultClient(url).request("GET", "sys/seal-status")).body, "version");
    for (const server of stage.servers) server.program = "former-bao";
    await stage.startOver();
    await stage.initialize();
    const { active, standbys } = await healthy(context);
    const former = await versionOf(active);
    const snapshot = await takeSnapshot(context);

    // The order of the rollout.
    for (const server of [...standbys, active]) {
      await server.stop("SIGTERM");
      server.program = flavor.binary;
      server.start();
      await healthy(context);
      context.check(`the secret after ${server.pod}`, await valueIn(context), "before");
    }
    const pinned = await versionOf(active);
    context.measure("versions", `${former}, then ${pinned}`);
    context.check("the former version is older", isOlder(former, minorOf(pinned)), true);
    await stage.initialize();

    await stage.startOver();
    await stage.initialize();
    await healthy(context);
    context.check("the new Vault is empty", await valueIn(context), "");
    await restore(context, snapshot);
    await restart(stage.servers);
    await healthy(context);
    await stage.initialize();
  },
};

export const rejectedServer: VaultDrill = {
  name: "rejected server",
  description: "a server that keeps running after a restore is not ready, until it restarts",
  run: async (context) => {
    const { stage } = context;
    const { active, standbys } = await restoreIntoNewVault(context);
    await restart(standbys);
    await context.eventually("it stays unsealed", "standby", () => active.state());
    await context.eventually("no server may fail", 0, () => failureTolerance(stage));
    await context.eventually("only the others are ready", [false, true, true], () =>
      Promise.all([active, ...standbys].map((server) => server.replicates())),
    );
    const metrics = await runStep("bao read -format=raw sys/metrics format=prometheus");
    context.check(
      "the metric of the alert",
      /^vault_autopilot_failure_tolerance 0$/m.test(metrics),
      true,
    );
    await active.restart();
    await healthy(context);
  },
};

/** It leaves the servers with another key. */
export const olderKey: VaultDrill = {
  name: "older key",
  description:
    "data and snapshots from before two rotations need their static key in the configuration",
  run: async (context) => {
    const { servers, settings } = context.stage;
    const third = { ...settings, unseal: { ...settings.unseal, keyNumber: 3 } };
    const {
      standbys: [standby],
    } = await healthy(context);
    const snapshot = await takeSnapshot(context);
    standby.configure(third);
    await standby.restart();
    await context.eventually("a skipped key does not unseal", true, () =>
      standby.log.includes("unknown key id for data"),
    );

    for (const server of servers)
      server.configure(third, (text) => text.replaceAll("key-2", "key-1"));
    await restart(servers);
    await healthy(context);
    await (await context.stage.admin()).request("POST", secret, { data: { key: "later" } });
    await restore(context, snapshot);
    await restart(servers);
    await healthy(context);

    standby.configure(third);
    await standby.restart();
    await healthy(context);
    context.check("the older key is no longer needed", await valueIn(context), "before");
  },
};
