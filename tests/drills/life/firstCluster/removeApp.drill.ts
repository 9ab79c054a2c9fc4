import type { ChildProcess } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { passphraseFile } from "../../../../cli/stack/passphrase";
import { textAt } from "../../../../base/json";
import { PulumiCli } from "../../../../base/pulumi/cli";
import { type Declaration, ownerTools } from "../../harness/declaration";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { Finished } from "../../../../lab/lab";
import { type Owner, stack } from "../../harness/owner";
import { app, type Home, up, withHome } from "../../grounds/cluster/home";
import { addCopies } from "../../grounds/cluster/disks";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { keyOf } from "../../../../simulation/proxmox/volumes";
import { checkEnd } from "../../harness/hybrid";

const volumes = { "/data": 1 };
const wiki = app("wiki", {
  volumes,
  database: { site: "home" },
  secrets: { KEY: { generate: 32 } },
});
const neighbour = app("wiki-2", { volumes });

const answering = (answer: string) => ({
  "[yes/no]": (command: ChildProcess): unknown => command.stdin?.write(`${answer}\n`),
});

/** Each volume as `<namespace>/<claim> <phase>`. */
async function disks({ project }: Owner): Promise<readonly string[]> {
  const client = ApiClient.fromKubeconfig(readFileSync(path.join(project, "kubeconfig"), "utf8"));
  const all = await client.list("v1", "PersistentVolume").finally(() => {
    client.close();
  });
  return all
    .map((one) => {
      const claim = ["namespace", "name"].map((key) => textAt(one, "spec", "claimRef", key));
      return `${claim.join("/")} ${textAt(one, "status", "phase")}`;
    })
    .filter((disk) => !disk.startsWith("vault/"))
    .toSorted();
}

const bound = (...claims: readonly string[]): readonly string[] =>
  claims.map((claim) => `${claim} Bound`);
const allDisks = bound("databases/data-wiki-db-1", "notes/data", "wiki-2/data", "wiki/data");

/** Release 0.3.0 did not retain the namespace of an entry without volumes. */
async function forgetRetention({ context, owner }: Home): Promise<void> {
  const passphrase = readFileSync(passphraseFile(owner.project, stack), "utf8").trim();
  const env = { ...context.stage.lab.forOperators.env, PULUMI_CONFIG_PASSPHRASE: passphrase };
  const pulumi = new PulumiCli({ stack, cwd: owner.project, env });
  const state = await pulumi.state();
  const resources = state.deployment.resources.map((one) =>
    /:Namespace::.*-app-notes$/.test(one.urn) ? { ...one, retainOnDelete: false } : one,
  );
  await pulumi.importState({ ...state, deployment: { ...state.deployment, resources } });
}

async function droppedVolume(home: Home): Promise<void> {
  const { context, owner, setApps } = home;
  setApps(wiki, neighbour, app("notes"));
  const refused = await owner.hybrid(up(true));
  checkEnd(context, refused, 1, "Plan guard: REFUSED", "no longer mounts", "on a terminal");
  const override = /^ {2}- resource[^]*expires: .*/m.exec(refused.output)?.[0] ?? "";
  context.check("lines of the override", override.split("\n").length, 4);
  const overrides = path.join(owner.project, "plan-guard.yaml");
  const acceptUntil = (day: string): void => {
    const text = override.replace('""', "the notes are elsewhere");
    writeFileSync(overrides, text.replace(/\d{4}-\d\d-\d\d/, day));
  };
  // The printed day ends at midnight.
  acceptUntil("2999-01-01");
  checkEnd(context, await owner.hybrid(up(true)), 0, "partial-removal, overridden");
  acceptUntil("2020-01-01");
  await forgetRetention(home);
}

async function removal({ context, owner, setApps }: Home): Promise<void> {
  checkEnd(context, await owner.hybrid(["app", "purge", "wiki"]), 2, `is in Pulumi.${stack}.yaml`);
  setApps(neighbour);
  checkEnd(context, await owner.hybrid(["app", "purge", "wiki"]), 2, "is still deployed");
  const end = await owner.hybrid(up(false), { isTerminal: true, at: answering("yes") });
  context.measure("its question", `\n${/Plan guard[^]*\[yes\/no\]/.exec(end.output)?.[0] ?? ""}`);
  checkEnd(context, end, 0, "volumes data (1 GiB); its database", "hybrid app purge wiki");
  checkEnd(context, end, 0, "hybrid app purge notes", "expired after 2020-", `${stack}: deployed`);
  checkEnd(context, end, 0, "The state is first migrated", "is saved in keys/migrated/");
  context.check("questions", end.output.match(/\? \[yes\/no\]/g)?.length, 1);
  context.check("it names both", /Remove (wiki, notes|notes, wiki), and/.test(end.output), true);
  context.check("all data stays", await disks(owner), allDisks);
  checkEnd(context, await owner.hybrid(up(true)), 0, `${stack}: no changes`);
  context.check("also after the next run", await disks(owner), allDisks);
}

async function purges({ context, owner }: Home): Promise<void> {
  const purge = (name: string, answer: string): Promise<Finished> =>
    owner.hybrid(["app", "purge", name], { at: answering(answer) });
  const { world } = context.stage.lab;
  const stored = (): readonly string[] => new ProxmoxCluster(world).all("volume").map(keyOf);
  const [copies, before] = [addCopies(world), stored()];
  checkEnd(context, await purge("databases", "yes"), 2, "expected a removed application");
  checkEnd(context, await purge("wiki", "no"), 1, "nothing was deleted");
  context.check("all data stays", await disks(owner), allDisks);
  const end = await purge("wiki", "yes");
  context.measure("its output", `\n${end.output}`);
  checkEnd(context, end, 0, "PostgreSQL instance wiki-db", "wiki: purged");
  context.check("the other disks stay", await disks(owner), bound("notes/data", "wiki-2/data"));
  checkEnd(context, await purge("wiki", "yes"), 0, "nothing to delete");
  checkEnd(context, await purge("notes", "yes"), 0, "volume data (1 GiB", "notes: purged");
  context.check("the neighbour's disk stays", await disks(owner), bound("wiki-2/data"));
  const deleted = before.filter((key) => !stored().includes(key));
  context.check("disks that Proxmox has deleted", deleted.length, 3);
  context.check(
    "copies among them",
    deleted.filter((key) => copies.includes(key)),
    [],
  );
}

async function run(home: Home): Promise<void> {
  const { context, owner } = home;
  context.check("the disks of three applications", await disks(owner), allDisks);
  await context.step("without a terminal, a dropped volume needs one override", () =>
    droppedVolume(home),
  );
  await context.step("on a terminal, a removal is one question", () => removal(home));
  await context.step("'hybrid app purge' deletes what stayed", () => purges(home));
}

export const removeApp: Declaration = {
  name: "remove-app",
  description: "applications are removed after one question; their data stays until it is purged",
  tools: ownerTools,
  run: (context) => withHome(context, [wiki, neighbour, app("notes", { volumes })], run),
};
