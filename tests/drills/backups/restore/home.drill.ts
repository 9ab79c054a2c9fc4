import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { readArchive, writeArchive } from "../../../../cli/backups/state/archive";
import { checksumOf } from "../../../../cli/base/files/checksum";
import { decrypt, encrypt, readIdentities } from "../../../../cli/backups/state/encryption";
import { recipientOf } from "../../../../cli/backups/state/identity";
import { objectPath } from "../../../../cli/backups/state/objectName";
import { namespaceOf } from "../../../../cli/stack/cluster/objects";
import { identityFile } from "../../../../cli/stack/passphrase";
import { textAt } from "../../../../base/json";
import { readStackFile } from "../../../../platform/stackFile/stackFile";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { Outages } from "../../../../simulation/outages";
import { hosts } from "../../../../simulation/proxmox/home";
import { backupTools, type Declaration } from "../../harness/declaration";
import { type Owner, stack } from "../../harness/owner";
import { app, up } from "../../grounds/cluster/home";
import { leftovers } from "../../grounds/cluster/leftovers";
import {
  agree,
  burnHome,
  deployFirst,
  type Estate,
  initStack,
  objectsOf,
  proxmoxToken,
  volumeOf,
  withEstate,
} from "../../grounds/cluster/estate";
import { putBackup } from "../../grounds/cluster/snapshot";
import { checkEnd, requireEnd } from "../../harness/hybrid";

/** A newer backup with other code, as anybody can write who has the key of the bucket. @returns its key */
async function forge({ bucket }: Estate, { project }: Owner): Promise<string> {
  const identities = await readIdentities(readFileSync(identityFile(project), "utf8"));
  const newest = await bucket.request("GET", (await bucket.keys("main/state/")).at(-1) ?? "");
  const { content, ...archive } = readArchive(await decrypt(newest, identities));
  const files = {
    ...content?.files,
    "index.ts": { base64: btoa("// forged"), isExecutable: false },
  };
  const forged = { ...archive, time: new Date(), content: content && { ...content, files } };
  const { ciphertext } = await encrypt(writeArchive(forged), [await recipientOf(project)]);
  const key = `main/state/${objectPath({ ...forged, checksum: checksumOf(ciphertext) })}`;
  await bucket.request("PUT", key, ciphertext);
  return key;
}

async function loseLaptop(estate: Estate, old: Owner): Promise<void> {
  const { context, bucket, sheet } = estate;
  const lock = path.join(old.project, "package-lock.json");
  writeFileSync(
    path.join(old.project, "package.json"),
    JSON.stringify({ scripts: { postinstall: "touch installed" } }),
  );
  writeFileSync(lock, JSON.stringify({ lockfileVersion: 3, packages: {} }));
  requireEnd(context, await old.hybrid(["state", "backup"]), 0);
  const owner = estate.newLaptop();
  // npm would prune the packages behind the links.
  rmSync(path.join(owner.project, "node_modules"), { recursive: true });
  const forged = await forge(estate, old);
  checkEnd(context, await owner.hybrid(["restore", sheet]), 1, "is forged", "hybrid state fetch");
  context.check("the files after the refusal", readdirSync(owner.project), ["package.json"]);
  await bucket.request("DELETE", forged);

  const end = await owner.shell('hybrid restore <"$SHEET"', {
    SHEET: sheet,
    npm_config_offline: "true",
    npm_config_update_notifier: "false",
  });
  context.measure("its output", `\n${end.output}`);
  checkEnd(context, end, 0, "is authentic", "No machine and no disk is lost");
  context.check("npm has run", existsSync(path.join(owner.project, "installed")), true);
  context.check("nodes that the new kubeconfig lists", (await objectsOf(owner, "Node")).length, 4);
  rmSync(lock);
  requireEnd(context, await old.hybrid(["state", "backup"]), 0);
}

async function loseConnection(
  { context, accounts, bucket, sheet, vendors }: Estate,
  owner: Owner,
): Promise<void> {
  const { world } = context.stage.lab;
  const observe = async (): Promise<unknown> => [leftovers(world), await bucket.keys("")];
  const [before, requests] = [await observe(), vendors.requests.length];
  accounts.proxmoxTokens = [];
  checkEnd(
    context,
    await owner.hybrid(["restore", sheet, "--lost", "home", "--yes"]),
    1,
    "Talos still responds",
  );
  const outages = new Outages(world);
  for (const { name } of hosts(world)) outages.begin({ kind: "hostDown", host: name });
  owner.edit((file) => {
    file.setIn(
      ["config", "hybrid:sites", "home", "proxmox", "endpoint"],
      `https://${context.stage.lab.networks.homePrefix}.253:8006/`,
    );
  });
  checkEnd(
    context,
    await owner.hybrid(["restore", "--yes"]),
    3,
    "does not respond",
    "the cluster was not changed",
    "--lost home",
  );
  context.check("the vendors and the bucket", await observe(), before);
  context.check(
    "requests that write",
    vendors.requests.slice(requests).filter(({ method }) => method !== "GET").length,
    0,
  );
  outages.endAll();
}

async function loseHome(estate: Estate, owner: Owner): Promise<void> {
  const { context, accounts, bucket, vendors } = estate;
  const servers = (): unknown =>
    new HetznerCloud(context.stage.lab.world).all("server").map(({ id }) => id);
  const volumes = () =>
    Promise.all(["wiki", "photos", "notes"].map((name) => volumeOf(owner, name)));
  const hasPod = async (name: string): Promise<boolean> =>
    (await objectsOf(owner, "Pod")).some(
      (pod) => namespaceOf(pod) === name && textAt(pod, "status", "phase") === "Running",
    );
  const [oldServers, oldVolumes] = [servers(), await volumes()];
  // No pod of the lab can restore it.
  await putBackup(bucket, owner, "photos");
  burnHome(estate);
  accounts.proxmoxTokens = [proxmoxToken(2)];
  const args = ["restore", "--lost", "home", ...vendors.proxmoxOptions];
  const variables = { PROXMOX_VE_API_TOKEN: proxmoxToken(2) };
  const file = readStackFile(owner.project, stack);
  checkEnd(context, await owner.hybrid(args, { variables }), 1, "EUR a month", "not confirmed");
  context.check(
    "without an answer, the stack file is the same",
    readStackFile(owner.project, stack) === file,
    true,
  );

  const end = await owner.hybrid(args, { variables, at: agree });
  context.measure("its output", `\n${end.output}`);
  requireEnd(context, end, 1, "add --skip photos", "volumes of wiki");
  await context.eventually("wiki and photos run", [true, false], () =>
    Promise.all(["wiki", "photos"].map(hasPod)),
  );
  checkEnd(context, await owner.hybrid(up(true)), 1, "its restore has not ended");
  requireEnd(
    context,
    await owner.hybrid(["restore", "--skip", "photos", "--yes"]),
    0,
    "main: restored",
  );
  await context.eventually("photos runs", true, () => hasPod("photos"));
  context.check("the servers", servers(), oldServers);
  context.check(
    "wiki, photos and notes have their former volumes",
    (await volumes()).map((name) => oldVolumes.includes(name)),
    [false, false, true],
  );
  checkEnd(context, await owner.hybrid(up(false)), 0, "no changes");
}

export const restoreHome: Declaration = {
  name: "restore-home",
  description:
    "'hybrid restore' refuses a forged backup, replaces a laptop, waits for a silent home, and replaces a lost one",
  tools: backupTools,
  run: (context) =>
    withEstate(context, async (estate) => {
      const [first, last] = [estate.newLaptop(), estate.newLaptop()];
      const volumes = { "/data": 1 };
      const apps = [
        app("wiki", { volumes, database: "postgres" }),
        app("photos", { volumes }),
        app("notes", { volumes: { "/data": 10 }, site: "vps" }),
      ];
      const sections = { apps, admission: {}, tenants: [{ name: "alice", memoryGiB: 1 }] };
      await context.step("a hybrid cluster", async () => {
        await initStack(estate, first, { shape: "hybrid", sections });
        await deployFirst(estate, first);
      });
      await context.step("the laptop is lost", () => loseLaptop(estate, first));
      await context.step("home is unreachable", () => loseConnection(estate, last));
      await context.step("home is lost", () => loseHome(estate, last));
    }),
};
