import { createHash } from "node:crypto";
import type { ClusterSettings } from "../../../../api";
import { isKey } from "../../../../components/hybridCluster/deletions/findings";
import { parseState } from "../../../../base/pulumi/state";
import { provideSnapshot } from "../../../../cli/commands/preview/simulatedSnapshot";
import { homeAddress } from "../../grounds/cluster/drillLab";
import { machinesOf } from "../../grounds/cluster/observer";
import type { Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { checkEnd, fails, requireEnd } from "../../harness/hybrid";
import type { Typed } from "../../harness/owner";
import { Project } from "../components/project";
import type { Edits } from "./program";

function settingsOf({ stage: { lab } }: DrillContext): ClusterSettings {
  const lan = lab.networks.homePrefix;
  const vps = { site: "vps", serverType: "cx43", localPathGiB: 40 } as const;
  const vm = {
    site: "home",
    role: "worker",
    cores: 8,
    memoryMiB: 32768,
    systemDiskGiB: 128,
  } as const;
  const gpu = {
    pciPath: "0000:01:00",
    deviceId: "10de:2b85",
    subsystemId: "1043:8a30",
    iommuGroup: 14,
  };
  const proxmox = {
    endpoint: lab.vendors.proxmox,
    insecure: true,
    node: "atlas",
    diskDatastore: "local-zfs",
    volumeDatastore: "local-zfs",
  };
  return {
    cluster: { name: "demo", gate: { pollSeconds: 0.2, settleSeconds: 0.2 } },
    network: { adminCidrs: [`${homeAddress}/32`] },
    sites: {
      vps: { location: "fsn1" },
      home: { lanCidr: `${lan}.0/24`, gateway: `${lan}.254`, nameservers: [`${lan}.254`], proxmox },
    },
    nodes: [
      { ...vps, name: "vps-0", role: "controlplane" },
      { ...vps, name: "vps-1", role: "worker" },
      { ...vps, name: "vps-2", role: "worker" },
      { ...vm, name: "gpu-0", address: `${lan}.12`, vmId: 2202, gpu },
      { ...vm, name: "spare-0", address: `${lan}.13`, vmId: 2203, memoryMiB: 4096 },
    ],
    certificates: { email: "ops@example.org" },
    gateway: { hostnames: ["ai.example.org"] },
    dns: {
      nameServers: [0, 1].map((index) => ({
        host: `ns${index}.example.org`,
        node: `vps-${index}`,
      })),
      zones: [{ name: "example.org" }],
    },
    inference: { hostname: "ai.example.org" },
  };
}

/** The machines, the uids of namespaces, claims and workloads, and digests of the keys. */
async function inventory({ stage }: DrillContext, project: Project): Promise<readonly string[]> {
  const objects = await project.type(
    `kubectl get ns,pvc,deploy,sts -A -o 'jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp};{end}'`,
  );
  const { resources } = parseState(
    await project.type("pulumi stack export --show-secrets"),
  ).deployment;
  const keys = resources
    .filter(({ urn }) => isKey(urn))
    .map(({ outputs }) => createHash("sha256").update(JSON.stringify(outputs)).digest("hex"));
  return [...machinesOf(stage).map(({ name }) => name), ...objects.split(";"), ...keys].toSorted();
}

async function run(context: DrillContext): Promise<void> {
  const { lab } = context.stage;
  await lab.start();
  const project = new Project(context);
  const written = settingsOf(context);
  const config = Object.entries(written).map(([key, value]) => [`hybrid:${key}`, value] as const);
  provideSnapshot(lab.world, JSON.stringify({ config: Object.fromEntries(config) }));
  const secrets = Object.fromEntries(
    Object.entries(lab.secrets).map(([key, value]) => [key.replace("hybrid:", ""), value]),
  );
  const up = (edits: Edits, settings = written): Promise<Typed> =>
    project.up("tests/drills/life/programEdits/program.ts", [{ settings, secrets }, edits]);
  let before: readonly string[] = [];

  const checkUnchanged = async (edits: Edits): Promise<void> => {
    const { code, output } = await up(edits);
    context.check(
      "no resource changes",
      (code === 0 && /^Resources:\s+\d+ unchanged$/m.test(output)) || output,
      true,
    );
    context.check("the same machines, objects and keys", await inventory(context, project), before);
    await project.type(
      "kubectl wait node --all --for condition=Ready && kubectl wait pod -A --field-selector status.phase!=Succeeded --for condition=Ready",
    );
  };
  const checkRefusal = async (edits: Edits, ...texts: readonly string[]): Promise<void> => {
    const { code, output } = await up(edits);
    checkEnd(context, { code, output }, fails, ...texts);
    context.check("nothing is created or deleted", output.match(/^ [+-].*/gm), null);
    context.check("no advice unprotects a key", /unprotect.*PersistentAuth/.test(output), false);
  };

  await context.step("deploy five components and a workload", async () => {
    await project.type('pulumi stack init "$PULUMI_STACK"');
    requireEnd(context, await up({}), 0, "created");
    await project.run("components#credentials");
    before = await inventory(context, project);
  });
  for (const part of [
    "demo",
    "shop",
    "demo-vault",
    "demo-dns",
    "demo-inference",
    "build-0",
  ] as const) {
    await context.step(`slips with ${part} are refused, and can be undone`, async () => {
      const alias = `'aliases: [{ name: "${part}" }]'`;
      if (part !== "build-0") await checkRefusal({ [part]: "rename" }, `${alias} to 'new-${part}'`);
      for (const edit of part === "demo" || part === "shop" ? [] : ["remove", "skip"])
        await checkRefusal({ [part]: edit }, `'${part}': is deployed and protected`, alias);
      await checkUnchanged({});
    });
  }
  await context.step("components after an await are not missing", () =>
    checkUnchanged({ "demo-vault": "late" }),
  );
  const aliased: Edits = {
    demo: "alias",
    "demo-vault": "alias",
    "demo-dns": "alias",
    "demo-inference": "alias",
    shop: "alias",
  };
  await context.step("renames with aliases change nothing", () => checkUnchanged(aliased));
  const renamed: Edits = { ...aliased, "build-0": "rename" };
  await context.step("a renamed TalosNode keeps its machine", async () => {
    checkEnd(context, await up(renamed), 0, "new-build-0");
    await checkUnchanged(renamed);
  });
  await context.step("unprotected removals do what was written", async () => {
    const shop = (): Promise<string> =>
      project.type("kubectl get ns shop --ignore-not-found -o name");
    checkEnd(context, await up({ ...renamed, shop: "skip" }), 0, "2 deleted");
    context.check("the skipped workload is gone", await shop(), "");
    checkEnd(context, await up(renamed), 0, "2 created");
    const end = await up(
      { ...renamed, shop: "remove" },
      { ...written, nodes: written.nodes.slice(0, -1) },
    );
    checkEnd(context, end, 0, "node spare-0: the program no longer creates it");
    context.check("the removed workload is gone", await shop(), "");
  });
}

export const programEdits: Declaration = {
  name: "program-edits",
  description: "under plain 'pulumi up', a renamed, removed or skipped component deletes nothing",
  tools: ["cluster", "kubectl"],
  run,
};
