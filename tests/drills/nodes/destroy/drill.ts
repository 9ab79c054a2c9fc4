import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import { parseDocument } from "yaml";
import { decrypt, readIdentities } from "../../../../cli/backups/state/encryption";
import { isOwnMachine } from "../../../../config/model/nodes/topology";
import { root } from "../../../../base/root";
import { readStackFile } from "../../../../platform/stackFile/stackFile";
import { Faults } from "../../../../simulation/faults";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { Outages } from "../../../../simulation/outages";
import { completeNames, completeText, exampleNames, exampleText } from "../../../support/examples";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { Terminal } from "../../grounds/cluster/terminal";
import type { Finished, Lab } from "../../../../lab/lab";
import { leftovers } from "../../grounds/cluster/leftovers";
import { withApps } from "../shapes/drill";
import { enginesOf } from "../../../../lab/supervisor/labProcesses";
import { addCopies, addDisks } from "../../grounds/cluster/disks";
import type { Stage } from "../../grounds/cluster/stage";
import type { Owner } from "../../harness/owner";
import { newStateBackups } from "../../grounds/cluster/stateBackups";
import { identityFile } from "../../../../cli/stack/passphrase";

/** The Kubernetes API of this example does not respond. It has an application, whose claims are in the state. */
const unreachableExample = "hybrid";

/** Runs the command. With `killAt`, it and its engine are killed at this output. */
async function destroy(stage: Stage, args: readonly string[], killAt?: RegExp): Promise<Finished> {
  let [command, printed]: [ChildProcess | undefined, string] = [undefined, ""];
  return (await stage.owner()).hybrid(["destroy", ...args], {
    onStart: (child) => (command = child),
    onOutput: (text) => {
      printed += text;
      if (killAt?.test(printed) !== true || command?.killed !== false) return;
      command.kill("SIGKILL");
      for (const { pid } of enginesOf(stage.lab.directory)) process.kill(pid, "SIGKILL");
    },
  });
}

/** @returns the function that reads the state backups from now on */
function watchBackups(owner: Owner): () => Promise<readonly string[]> {
  const files = newStateBackups(owner);
  return async () => {
    const identities = await readIdentities(readFileSync(identityFile(owner.project), "utf8"));
    return Promise.all(files().map((file) => decrypt(readFileSync(file), identities)));
  };
}

/** The resources that are neither components nor providers, with their secrets. */
async function resourcesOf(lab: Lab): Promise<readonly (readonly [string, unknown])[]> {
  const { resources } = (await lab.cli.decryptedState()).deployment;
  return resources
    .filter(({ custom, type }) => custom === true && !type.startsWith("pulumi:providers:"))
    .map(({ urn, outputs }) => [urn, outputs] as const)
    .toSorted(([one], [other]) => one.localeCompare(other));
}

const isIdentity = (urn: string): boolean =>
  /(?<!TalosNode)\$(random:|talos:machine\/secrets)[^$]*$/.test(urn);

async function runExample(context: DrillContext, name: string, text: string): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const cluster = await context.step("deployment", () =>
    stage.cluster(lab.adopt(withApps(text)), []),
  );
  const cloud = new HetznerCloud(lab.world);
  const clusterName = lab.adopted?.cluster.name ?? "";
  const [{ claimed, foreign }, backups] = [
    await addDisks(lab, cluster),
    watchBackups(await stage.owner()),
  ];
  const copies = addCopies(lab.world);
  const terminal = await Terminal.open(context);
  const [resources, objects] = [await resourcesOf(lab), leftovers(lab.world)];
  const inState = (claim: string): boolean =>
    resources.some(([, outputs]) =>
      JSON.stringify(outputs ?? {}).includes(`"uid":"${claimed.get(claim)?.slice(4)}"`),
    );
  const unknown =
    name === unreachableExample ? [...claimed.keys()].filter((claim) => !inState(claim)) : [];
  const adopted = (lab.adopted?.nodes ?? []).flatMap((node) =>
    node.site === "vps" && node.primaryIpv4 ? `primary_ip-${node.primaryIpv4.id}` : [],
  );
  const staying = [
    ...foreign,
    ...copies,
    ...adopted,
    ...unknown.map((claim) => claimed.get(claim) ?? ""),
  ];
  if (name === unreachableExample) {
    new Outages(lab.world).begin({ kind: "operatorCutOff" });
    await context.eventually("control planes that accept writes", [], () => cluster.writableOn());
    context.check("the state has claims", unknown.length < claimed.size, true);
  }

  await context.step("--yes does not replace the name", async () => {
    const { code, output } = await destroy(stage, ["--yes"]);
    context.measure("its output", `\n${output}`);
    context.check("it is refused", [code, output.includes("Nothing was deleted")], [1, true]);
    const [deleted = ""] = output.split("This is kept");
    context.check(
      "nodes that it does not list",
      cluster.named().filter((node) => !deleted.includes(node)),
      [],
    );
    context.check(
      "claims that it does not list",
      [...claimed.keys()].filter((claim) => !deleted.includes(`${claim} `)),
      unknown,
    );
    context.check("the vendors", leftovers(lab.world), objects);
  });

  await context.step("it is killed after the first machine", async () => {
    const args = ["--confirm", clusterName, "--verbose"];
    // Existing machines are reset before the protections are removed.
    const hasVendor = !cluster.nodes.every(isOwnMachine);
    const killAt = hasVendor ? /:(Server|VmLegacy) \S+ deleted/ : /removing the protections/;
    const end = await destroy(stage, args, killAt);
    context.check("it was killed", end.code === 137 || end, true);
    await context.eventually("engines", [], () => enginesOf(lab.directory));
    context.check(
      "more than the foreign objects are left",
      leftovers(lab.world).length > staying.length,
      hasVendor,
    );
  });

  if (name === unreachableExample) {
    await context.step("it skips a site", async () => {
      const atHome = (): unknown =>
        leftovers(lab.world).filter(({ what }) => what.endsWith("at home"));
      const before = atHome();
      const end = await destroy(stage, ["--confirm", clusterName, "--skip-site", "home"]);
      context.check(
        "it is incomplete",
        (end.code === 3 && end.output.includes("home is not destroyed")) || end,
        true,
      );
      context.check("home", atHome(), before);
      context.check(
        "servers",
        cloud.all("server").map((server) => server.name),
        ["mail"],
      );
    });
  }

  await context.step("it continues, also after an error of Hetzner", async () => {
    const faults = new Faults(lab.world);
    if (cloud.all("firewall").length > 0) {
      faults.inject({
        vendor: "hetzner",
        operation: "delete_firewall",
        kind: "serverError",
        times: 1,
      });
    }
    const output = await terminal.run("destroy-one-vps#destroy", {}, `${clusterName}\n`);
    context.measure("its output", `\n${output}`);
    context.check("errors that have not occurred", faults.pending(), []);
    const left = leftovers(lab.world).map(({ what }) => what);
    const isAmong = (what: string, one: string): boolean => what.includes(`${one} at `);
    context.check(
      "objects of the cluster that are left",
      left.filter((what) => !staying.some((one) => isAmong(what, one))),
      [],
    );
    context.check(
      "others that are gone",
      staying.filter((one) => !left.some((what) => isAmong(what, one))),
      [],
    );
    const report = output.slice(output.indexOf("asking the vendors what is left"));
    context.check(
      "volumes that it does not report",
      staying.filter((one) => one.startsWith("pvc-") && !report.includes(one)),
      [],
    );
    const identities = resources.filter(([urn]) => isIdentity(urn));
    const now = await resourcesOf(lab);
    context.check(
      "the state has only the identities",
      now.map(([urn]) => urn),
      identities.map(([urn]) => urn),
    );
    context.check("they are unchanged", JSON.stringify(now) === JSON.stringify(identities), true);
    const isWhole = (backup: string): boolean => resources.every(([urn]) => backup.includes(urn));
    context.check("one backup has the whole state", (await backups()).map(isWhole), [true]);
  });

  await context.step("a further run has nothing to do", async () => {
    const before = leftovers(lab.world);
    const { code, output } = await destroy(stage, []);
    context.check(
      "it asks nothing",
      (code === 0 && output.includes("nothing to delete")) || output,
      true,
    );
    context.check("the vendors", leftovers(lab.world), before);
    await terminal.run("destroy-one-vps#forget");
  });
}

/** The steps of the manual with Pulumi and `hcloud` alone. */
async function destroyPlainly(context: DrillContext): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const primaryIpv4 = { id: 1_000_001, address: "5.78.43.147" };
  const file = parseDocument(withApps(exampleText("hybrid")));
  file.setIn(["config", "hybrid:nodes", 0, "primaryIpv4"], primaryIpv4);
  const text = lab.adopt(file.toString());
  const cluster = await context.step("deployment", () => stage.cluster(text, []));
  const { claimed, foreign } = await addDisks(lab, cluster);
  const keys = (await resourcesOf(lab)).filter(([urn]) => isIdentity(urn));
  const terminal = await Terminal.open(context, { PRIMARY_IP: `${primaryIpv4.id}` });
  // As in a project whose settings are in TypeScript.
  const undo = (await stage.owner()).edit((stackFile) => stackFile.delete("config"));

  await context.step("the steps of the manual", async () => {
    for (const step of ["save", "keep-address", "unprotect", "edit-state", "destroy"])
      await terminal.run(`destroy-plain#${step}`);
    const staying = [...foreign, ...claimed.values(), `primary_ip-${primaryIpv4.id}`];
    const left = leftovers(lab.world).map(({ what }) => what);
    const names = left.map((what) => staying.find((one) => what.includes(`${one} at `)) ?? what);
    context.check("what the vendors have", names.toSorted(), staying.toSorted());
    const listed = await terminal.run("destroy-plain#left");
    context.check(
      "the last step lists",
      ["pvc-", "primary_ip-", "Talos"].filter((one) => !listed.includes(one)),
      [],
    );
    const now = await resourcesOf(lab);
    context.check(
      "the state has only the keys",
      now.map(([urn]) => urn),
      keys.map(([urn]) => urn),
    );
    context.check("they are unchanged", JSON.stringify(now) === JSON.stringify(keys), true);
  });

  await context.step("'pulumi up' creates the cluster again", async () => {
    undo();
    const { code, output } = await lab.upAgain();
    context.check("it succeeds", code === 0 || output, true);
    const now = (await resourcesOf(lab)).filter(([urn]) => isIdentity(urn));
    context.check("the keys are the same", JSON.stringify(now) === JSON.stringify(keys), true);
  });
}

export const destroyPlain: Declaration = {
  name: "destroy-plain",
  description: "Pulumi and 'hcloud' destroy a cluster without its stack file, and keep its keys",
  tools: ownerTools,
  group: "destroy",
  run: destroyPlainly,
};

const examples = [
  ...exampleNames.map((name) => ({
    name,
    text: () => exampleText(name),
    follows: `shape-${name}`,
  })),
  ...completeNames.map((name) => ({
    name: `complete-${name}`,
    text: () => completeText(name),
    follows: `complete-${name}`,
  })),
  { name: "prod", text: () => readStackFile(root, "prod"), follows: undefined },
];

/** Together, they have each vendor and an existing machine. */
const firstTier = ["hybrid", "machine", "prod"];

/** A drill for each stack file in `examples/`, and for `Pulumi.prod.yaml`. */
export const destroyDrills: readonly Declaration[] = examples.map(({ name, text, follows }) => ({
  name: `destroy-${name}`,
  description: `'hybrid destroy' of the example '${name}' is killed, continues, and leaves only what is not the cluster's`,
  tools: ownerTools,
  group: "destroy",
  dueAfter: firstTier.includes(name) ? undefined : "'hybrid destroy', or the example",
  follows,
  run: (context) => runExample(context, name, text()),
}));
