import { manifestOf } from "../../../cli/backups/loss/manifest";
import type { Hold, LostClaim, Recovery } from "../../../cli/backups/loss/record";
import { blockedBy } from "../../../cli/commands/restore/data/blocked";
import { holdText, type NodeFacts, nodeHolds } from "../../../cli/commands/restore/holds";
import {
  describeSilent,
  indispensableNodes,
  type SilentNode,
} from "../../../cli/commands/restore/silentNodes";
import { UnavailableError } from "../../../cli/base/unavailableError";
import type { NodeContext } from "../../../cli/deploy/nodes/context";
import type { Plan } from "../../../cli/deploy/guard/plan";
import { partsOfUrn, type Resource } from "../../../cli/stack/state/resources";
import type { JsonObject } from "../../../base/json";
import { parseState } from "../../../base/pulumi/state";
import { databaseLabel } from "../../../platform/backups/model/claimBackups";
import { csiDrivers } from "../../../config/model/storage/volumeClasses";
import type { Settings } from "../../../config/sections/settings";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { exampleInput } from "../../support/examples";
import { recordedText } from "../../support/recordedState";
import { claim, settingsWith } from "../restoreData/fixtures";

const app = (name: string, more: object = {}) => ({
  name,
  image: `ghcr.io/me/${name}:1.0.0`,
  user: 1_000,
  site: "home",
  ...more,
});
const apps = [
  app("notes", { volumes: { "/data": 1 } }),
  app("photos", { volumes: { "/data": 1 }, database: "postgres" }),
  app("ledger", { database: { site: "home" } }),
  app("player", { shared: { "/films": "films" } }),
  app("web"),
  app("pinned", { node: "home-1" }),
  app("shop", { site: "vps", database: "postgres" }),
];
const hybrid = exampleInput("hybrid");
const nodes = hybrid["nodes"] as readonly object[];
const secondWorker = { ...nodes[3], name: "home-2", address: "192.168.1.12", vmId: 2_102 };
const stackWith = (...more: object[]): Settings =>
  settingsWith(apps, {
    ...hybrid,
    nodes: [...nodes, ...more],
    sharedStorage: { server: "192.168.1.5", path: "/export" },
  });
/** `home-1` has the third member of Vault and PostgreSQL. */
const [settings, withOneWorker] = [stackWith({ ...secondWorker, localPathGiB: 0 }), stackWith()];

const volume = (id: string): JsonObject => {
  const [namespace = "", name = ""] = id.split("/");
  const csi = { driver: csiDrivers.home, volumeHandle: `home/pve/zfs/${namespace}` };
  return { spec: { claimRef: { namespace, name }, csi } };
};
const ofCluster = (cluster: string, number = 1): JsonObject =>
  claim(`databases/${cluster}-${number}`, { labels: { [databaseLabel]: cluster } });
const lost = (object: JsonObject, node: string): LostClaim => ({
  ...manifestOf(object, "persistentvolumeclaims"),
  volume: "",
  node,
  isReplica: false,
});
const waiting = (name: string) => ({ name, parts: [], stores: [], isMatched: false, jobs: [] });
const recovery: Recovery = {
  id: "1",
  isNewCluster: true,
  volumes: ["notes/data", "photos/data", "databases/ledger-db-1"].map(volume),
  adopted: [manifestOf(ofCluster("ledger-db"), "persistentvolumeclaims")],
  leftOut: [],
  withSurvivors: [],
  optedIn: [],
  stores: [],
  waiting: [],
  namespaces: [],
  claims: [],
  databases: [],
  withoutBackup: [],
};

function silentNode(name: string, more: Partial<SilentNode> = {}): SilentNode {
  const node = settings.nodes.find((candidate) => candidate.name === name);
  if (node === undefined) throw new Error(`${name}: is no node`);
  return { node, title: "VM 2102", isOff: true, hasJoined: false, disks: [], pods: [], ...more };
}

function holdOf(silent: SilentNode, more: Partial<NodeFacts> = {}, own = settings): Hold {
  const facts = { recovery, pending: recovery, silent: [silent], claims: [], volumes: [], ...more };
  const [hold] = nodeHolds({ stack: "main", settings: own }, facts);
  if (hold === undefined) throw new Error("no hold");
  return hold;
}

describe("a survivor that has not joined the new cluster", () => {
  it("holds back the applications whose disks it has, and names the choices", () => {
    const hold = holdOf(silentNode("home-2", { disks: ["zfs:notes", "zfs:vm-2102-disk-0"] }));
    expect(hold.claims).toEqual(["notes/data"]);
    expect(holdText(hold).split("\n")).toEqual([
      "home-2 (VM 2102): is switched off",
      "  These wait for a later run: notes",
      "  Fix: start it, and run 'hybrid restore --stack main'.",
      "    If it will never return, delete it, and add --plan-again.",
      "    See docs/runbooks/disaster.md#a-survivor-is-off",
    ]);
  });

  it("holds back an application whose disk it has, also if the owner has chosen a copy", () => {
    const name = "pvc-11111111-2222-4333-8444-555555555555";
    const volumes = [{ ...volume("notes/data"), metadata: { name } }];
    const silent = silentNode("home-2", { disks: [`other:vm-9999-${name}`] });
    expect(holdOf(silent, { recovery: { ...recovery, volumes } }).names).toEqual(["notes"]);
  });

  it("holds back each application with a disk at its site, if the vendor does not list its disks", async () => {
    const unavailable = (): Promise<never> =>
      Promise.reject(new UnavailableError("timeout", "wait"));
    const context = { resources: [], administrator: unavailable } as unknown as NodeContext;
    const described = await describeSilent(context, [silentNode("home-2").node], false);
    expect(described.map((silent) => holdOf(silent).claims)).toEqual([
      ["databases/ledger-db-1", "notes/data", "photos/data"],
    ]);
    expect(holdOf(silentNode("vps-1", { disks: undefined })).claims).toEqual([]);
  });

  it("holds back the users of a database whose disk it has", () => {
    expect(holdOf(silentNode("home-2", { disks: ["zfs:databases"] }))).toMatchObject({
      names: ["ledger", "ledger-db"],
      claims: ["databases/ledger-db-1"],
    });
  });

  it("holds back each application that may write a database or a share from it, unless it is off", () => {
    expect(holdOf(silentNode("home-2", { isOff: false })).names).toEqual(["ledger", "player"]);
    expect(holdOf(silentNode("home-2")).names).toEqual([]);
  });

  it("holds back the shared PostgreSQL of which it has an instance, and not Vault", () => {
    const claims = [ofCluster("postgres", 3), claim("vault/data-openbao-2")].map((object) =>
      lost(object, "home-1"),
    );
    expect(holdOf(silentNode("home-1"), { recovery: { ...recovery, claims } }).names).toEqual([
      "photos",
      "pinned",
      "postgres",
      "shop",
    ]);
  });

  it("holds back all of a site that has no other node, and nothing of the other site", () => {
    expect(holdOf(silentNode("home-1"), {}, withOneWorker).names).toEqual(
      apps.flatMap(({ name, site }) => (site === "home" ? name : [])).toSorted(),
    );
  });

  it("stops the restore only if the platform or Vault cannot run without it", () => {
    const problems = (...names: string[]) =>
      indispensableNodes(
        { stack: "main", settings },
        names.map((name) => silentNode(name)),
      ).join();
    expect([problems("home-1"), problems("vps-1", "home-2")]).toEqual(["", ""]);
    expect(problems("vps-1", "home-1")).toContain("home-1 (VM 2102): is switched off, and Vault");
    expect(problems("vps-0", "vps-1")).toContain("and the platform");
  });
});

describe("a silent node of the running cluster", () => {
  const podWith = (namespace: string, claimName: string): JsonObject => ({
    metadata: { namespace },
    spec: { volumes: [{ persistentVolumeClaim: { claimName } }] },
  });
  const pods = [podWith("notes", "data"), podWith("databases", "postgres-3")];
  const silent = silentNode("home-1", { isOff: false, hasJoined: true, pods });
  const claims = [1, 2, 3].map((number) => ofCluster("postgres", number));
  const namesWith = (...names: string[]): readonly string[] =>
    holdOf(silent, { claims, pending: { waiting: names.map(waiting), stores: [] } }).names;

  it("holds back only those of its applications that have lost data", () => {
    expect([namesWith(), namesWith("notes", "web")]).toEqual([[], ["notes"]]);
  });

  it("holds back no user of a database of which it has one of three instances", () => {
    expect(namesWith("shop")).toEqual([]);
  });
});

describe("the deployment of every feature without the only worker at home", () => {
  const recorded = (file: string): string => recordedText("50898b88", file);
  const own = parseSettings(recorded("Pulumi.prod.yaml"), "prod", undefined, undefined, features);
  const node = "talos-pve-worker-0";
  /** As the program declares them in that restore. */
  const isUnawaited = (name: string): boolean => /-vault-(reloader|sealed-secrets)$/.test(name);
  const planWith = (action: "create" | "same"): Plan => ({
    stack: "prod",
    resources: parseState(recorded("state.json")).deployment.resources.map((resource: Resource) => {
      const { urn, type, parent, dependencies = [] } = resource;
      const { name } = partsOfUrn(urn);
      const inputs = { ...resource.inputs, ...(isUnawaited(name) && { skipAwait: true }) };
      const links = { parent, dependencies, propertyDependencies: {}, hooks: [] };
      const after = { type, inputs, ...links, isProtected: false, retainOnDelete: false };
      const own = type.startsWith("kubernetes:") ? action : "same";
      return { urn, type, name, action: own, isImported: false, changed: [], after };
    }),
  });
  const hold: Hold = { node, cause: "", fix: "", names: [], claims: [] };

  it("leaves out what would wait for it, and names what follows that", () => {
    const { urns, holds } = blockedBy([hold], planWith("create"), own);
    const excluded = urns.map((urn) => partsOfUrn(urn).name);
    expect(excluded).toEqual(
      expect.arrayContaining([
        "hybrid-backup-server-home",
        "hybrid-app-ledger-server",
        "hybrid-harbor-harbor",
        "hybrid-dns-galera",
        "hybrid-postgres-databases/postgres",
      ]),
    );
    expect(excluded.filter((name) => /storage|network|vault|server-vps/.test(name))).toEqual([]);
    expect(holds[0]?.names).toEqual(expect.arrayContaining(["dns", "postgres", "ledger"]));
    for (const name of ["vault", "scan", "remote-access", "cnpg-system"])
      expect(holds[0]?.names).not.toContain(name);
  });

  it("ends if nothing has to change, unless the node has yet to join", () => {
    expect(blockedBy([hold], planWith("same"), own)).toEqual({ holds: [], urns: [] });
    expect(blockedBy([{ ...hold, isUnjoined: true }], planWith("same"), own).holds).toHaveLength(1);
  });
});
