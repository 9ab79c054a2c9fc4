import type { ChildProcess } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { passphraseFile } from "../../cli/shared/passphrase";
import { type JsonObject, textAt } from "../../config/json";
import { PulumiCli } from "../../config/pulumi/cli";
import { hostNetworkSetting } from "../../simulation/http/proxmox";
import { serveVendors } from "../../simulation/http/serveVendors";
import { changeSetting } from "../../simulation/settings";
import type { Drill, DrillContext } from "../drills/drill";
import { ApiClient } from "../kubernetes/apiClient";
import type { Finished } from "../lab";
import { startSupervisor } from "../supervisor/control";
import { checkEnd, prepareForLab } from "./drill";
import { serveImageFactory } from "./imageFactory";
import { Owner, stack } from "./owner";

/** It is not contacted. A deployment refuses the domains of the documentation. */
const domain = "remove-app.test";
const token = "hybrid@pve!pulumi=00000000-0000-4000-8000-00000000f1c2";

const app = (name: string, more: JsonObject = {}): JsonObject => ({
  name,
  image: `ghcr.io/me/${name}:1.0.0`,
  site: "home",
  user: 1_000,
  port: 8_080,
  ...more,
});
const volumes = { "/data": 1 };
const wiki = app("wiki", {
  volumes,
  database: { site: "home" },
  secrets: { KEY: { generate: 32 } },
});
const neighbour = app("wiki-2", { volumes });

/** The charts of PostgreSQL would be downloaded. */
const up = (isConfirmed: boolean): readonly string[] => [
  "up",
  "--skip-check=charts",
  ...(isConfirmed ? ["--yes"] : []),
];

const answering = (answer: string) => ({
  "[yes/no]": (command: ChildProcess): unknown => command.stdin?.write(`${answer}\n`),
});

interface Home {
  readonly context: DrillContext;
  readonly owner: Owner;
  readonly setApps: (...apps: readonly JsonObject[]) => void;
}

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
  context.check("questions", end.output.match(/\? \[yes\/no\]/g)?.length, 1);
  context.check("it names both", /Remove (wiki, notes|notes, wiki), and/.test(end.output), true);
  context.check("all data stays", await disks(owner), allDisks);
  checkEnd(context, await owner.hybrid(up(true)), 0, "Plan guard: accepted");
  context.check("also after the next run", await disks(owner), allDisks);
}

async function purges({ context, owner }: Home): Promise<void> {
  const purge = (name: string, answer: string): Promise<Finished> =>
    owner.hybrid(["app", "purge", name], { at: answering(answer) });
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
}

async function run(context: DrillContext): Promise<void> {
  const { directory, world, networks } = context.stage.lab;
  const host = (number: number): string => `${networks.homePrefix}.${number}`;
  const lan = { addresses: [`${host(253)}/24`], gateway: host(254), nameservers: [host(254)] };
  changeSetting(world, hostNetworkSetting, lan);
  await startSupervisor(directory, "fast");
  const [vendors, factory] = await Promise.all([
    serveVendors(world, { hetznerTokens: {}, proxmoxTokens: [token], publicAddress: "5.6.7.8" }),
    serveImageFactory(world),
  ]);
  try {
    const owner = new Owner(context.stage, {
      HCLOUD_ENDPOINT: vendors.hetzner,
      HYBRID_IMAGE_FACTORY: factory.url,
      HYBRID_PUBLIC_ADDRESS_URL: vendors.publicAddressUrl,
    });
    const setApps: Home["setApps"] = (...apps) => {
      owner.edit((file) => {
        file.setIn(["config", "hybrid:apps"], JSON.parse(JSON.stringify(apps)));
      });
    };
    const home = { context, owner, setApps };
    await context.step("a cluster on one VM, with three applications", async () => {
      const args = ["init", "--defaults", "--shape", "one-vm", "--proxmox", vendors.proxmox];
      const names = ["--domain", domain, "--email", `ops@${domain}`];
      const env = { PROXMOX_VE_API_TOKEN: token };
      checkEnd(context, await owner.hybrid([...args, ...names], { env }), 0);
      prepareForLab(context, owner);
      setApps(wiki, neighbour, app("notes", { volumes }));
      const end = await owner.hybrid(up(true));
      if (end.code !== 0) throw new Error(end.output);
      context.check("its disks", await disks(owner), allDisks);
    });
    await context.step("without a terminal, a dropped volume needs one override", () =>
      droppedVolume(home),
    );
    await context.step("on a terminal, a removal is one question", () => removal(home));
    await context.step("'hybrid app purge' deletes what stayed", () => purges(home));
  } finally {
    vendors.close();
    factory.close();
  }
}

export const removeApp: Drill = {
  name: "remove-app",
  description: "applications are removed after one question; their data stays until it is purged",
  run,
};
