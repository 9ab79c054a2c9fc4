import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse, stringify } from "yaml";
import { withScratchVolume } from "../../../../cli/backups/data/scratchVolume";
import { RestoreLease } from "../../../../cli/backups/loss/lease";
import type { DataContext } from "../../../../cli/backups/loss/loss";
import { apply, type Manifest, manifestOf } from "../../../../cli/backups/loss/manifest";
import { type LostClaim, type Recovery, RestoreRecord } from "../../../../cli/backups/loss/record";
import type { ProgramObject } from "../../../../cli/backups/loss/store";
import { createClaim } from "../../../../cli/backups/recovery/claims";
import { holdBack } from "../../../../cli/backups/recovery/hold";
import {
  hasMadeRoom,
  liftLimits,
  makeRoom,
  releaseRoom,
} from "../../../../cli/backups/recovery/room";
import { Progress } from "../../../../cli/base/terminal/progress";
import { type Deployer, programObject } from "../../../../cli/commands/restore/data/deployer";
import { restoreData } from "../../../../cli/commands/restore/data/run";
import type { Plan, PlannedResource } from "../../../../cli/deploy/guard/plan";
import { releaseLeftRoom } from "../../../../cli/deploy/up/leftRoom";
import {
  requireRoomForClaims,
  uncoveredClaimTasks,
} from "../../../../cli/deploy/up/uncoveredClaims";
import { statusThrough } from "../../../../cli/health/status/clusterStatus";
import type { VerifyContext } from "../../../../cli/health/verify/check";
import { volumes } from "../../../../cli/health/verify/checks/volumes";
import { Sandbox } from "../../../../cli/health/verify/sandbox";
import { Application } from "../../../../cli/stack/cluster/application";
import { allowanceQuotas, isAllowanceRefusal } from "../../../../cli/stack/cluster/hetznerClaims";
import { nameOf, namespaceOf, storageClassOf, uidOf } from "../../../../cli/stack/cluster/objects";
import { storageClassesPath } from "../../../../cli/stack/cluster/storageClasses";
import { extended, type StackContext } from "../../../../cli/stack/context";
import { admissionPolicy } from "../../../../base/kubernetes/admissionPolicy";
import { tenantLabel } from "../../../../config/names/tenantLabel";
import {
  allowancePolicies,
  limitedClaimsPlugin,
} from "../../../../config/model/storage/allowanceAdmission";
import { type JsonObject, objectAt, textAt } from "../../../../base/json";
import type { ResourceQuota } from "../../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../../base/messageOf";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import {
  allowanceLabel,
  allowanceManager,
  allowanceQuota,
} from "../../../../config/model/storage/allowanceQuota";
import { allowancesOf } from "../../../../platform/apps/model/allowances";
import { limitedClassesOf, type Room } from "../../../../config/model/storage/allowances";
import type { PlannedObject } from "../../../../base/kubernetes/object";
import type { Settings } from "../../../../config/sections/settings";
import type { ControlPlane } from "../../../../lab/controlPlane/controlPlane";
import { describeWithControlPlane, until } from "../../../../lab/tests/supervisor/testLab";
import { toolDirectory } from "../../../../simulation/installation";
import { finished } from "../../../support/engine";
import { settings as exampleSettings } from "../../../support/settings";
import { startAlone } from "../../grounds/controlPlane/alone";
import { contextOfKubeconfig } from "../../harness/commandContext";

/* The commands against the quotas, the admission policies and the controllers of a real control plane. No volume is created. */

const hcloud = "hcloud-volumes";
const one: Room = { count: 1, totalGiB: 10 };
const allowed = [
  "full",
  "over",
  "moved",
  "late",
  "tested",
  "listed",
  "watched",
  "grown",
  "twice",
  "left",
];
const settings: Settings = {
  ...exampleSettings(),
  hetznerVolumes: Object.fromEntries(allowed.map((name) => [name, one])),
};

const classOf = (name: string): JsonObject => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: {
    name,
    annotations: { "storageclass.kubernetes.io/is-default-class": String(name === hcloud) },
  },
  provisioner: "csi.hetzner.cloud",
  parameters: { origin: name },
  reclaimPolicy: "Retain",
  volumeBindingMode: "WaitForFirstConsumer",
});

const claimSpec = (sizeGiB = 10, storageClassName = hcloud): JsonObject => ({
  storageClassName,
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: `${sizeGiB}Gi` } },
});

/** @param id `<namespace>/<name>` */
function claimOf(id: string, sizeGiB?: number, storageClass?: string): JsonObject {
  const [namespace = "", name = ""] = id.split("/");
  const spec = claimSpec(sizeGiB, storageClass);
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { namespace, name }, spec };
}

const hookIn = (namespace: string): JsonObject => ({
  ...claimOf(`${namespace}/of-hook`, 500),
  metadata: { namespace, name: "of-hook", annotations: { "helm.sh/hook": "pre-install" } },
});

const namespaceNamed = (name: string): JsonObject => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name },
});

function manifestFor(object: JsonObject, manager: string): Manifest {
  const kind = textAt(object, "kind").toLowerCase();
  const resource = `${kind.replace(/y$/, "ie").replace(/ss$/, "sse")}s`;
  return { ...manifestOf(object, resource), manager, object };
}

const plain = (object: PlannedObject): JsonObject => object as unknown as JsonObject;

const quotaFor = (namespace: string, room: Room = one): JsonObject =>
  plain(
    allowanceQuota(namespace, allowancesOf({ ...settings, hetznerVolumes: { [namespace]: room } })),
  );

const asLost = (claim: Manifest, isReplica = false): LostClaim => ({
  ...claim,
  volume: "gone",
  node: "",
  isReplica,
});

describeWithControlPlane("the commands in a cluster with allowances", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "lab-"));
  let controlPlane: ControlPlane;
  let context: DataContext;
  const progress = new Progress({ screen: { write: () => undefined } });

  /** Installs or upgrades a chart of these objects with real Helm. */
  async function helmInstall(
    name: string,
    namespace: string,
    objects: readonly JsonObject[],
  ): Promise<void> {
    const chart = path.join(directory, name);
    mkdirSync(path.join(chart, "templates"), { recursive: true });
    writeFileSync(
      path.join(chart, "Chart.yaml"),
      stringify({ apiVersion: "v2", name, version: "1.0.0" }),
    );
    for (const [index, object] of objects.entries())
      writeFileSync(path.join(chart, "templates", `${index}.yaml`), stringify(object));
    const args = ["upgrade", "--install", name, chart, `--namespace=${namespace}`];
    const { code, stderr } = await finished(path.join(toolDirectory, "helm"), args, {
      cwd: directory,
      env: { HOME: directory, KUBECONFIG: controlPlane.adminKubeconfig },
    });
    if (code !== 0) throw new Error(stderr);
  }

  const send = (object: JsonObject, manager = "kustomize-controller"): Promise<void> =>
    apply(context, manifestFor(object, manager));

  const answerTo = (claim: JsonObject, fieldManager = "kubectl"): Promise<string> =>
    context.cluster
      .ask({
        method: "POST",
        path: path.dirname(manifestFor(claim, "").path),
        query: { dryRun: "All", fieldManager },
        body: claim,
      })
      .then(() => "accepted", messageOf);

  const expectRefusal = (claim: JsonObject): Promise<unknown> =>
    until("a refusal", async () => isAllowanceRefusal(await answerTo(claim)) || undefined);

  const accepted = (object: JsonObject, manager?: string): Promise<unknown> =>
    until("its acceptance", () => send(object, manager).then(() => true));

  /** Gives a namespace claims, and then the allowance of the settings, as an update from a release without allowances does. */
  async function withClaims(
    name: string,
    ...claims: readonly JsonObject[]
  ): Promise<readonly Manifest[]> {
    const labels = { [allowanceLabel]: "true" };
    await send({ ...namespaceNamed(name), metadata: { name, labels } }, allowanceManager);
    await send(quotaFor(name, { count: 9, totalGiB: 900 }), allowanceManager);
    for (const claim of claims) await accepted(claim);
    await send(namespaceNamed(name), allowanceManager);
    if (allowed.includes(name)) await send(quotaFor(name), allowanceManager);
    else await context.cluster.remove(manifestFor(quotaFor(name), "").path);
    await expectRefusal(claimOf(`${name}/more`));
    const live = claims.map((claim) => context.cluster.find(manifestFor(claim, "").path));
    return (await Promise.all(live)).map((claim) =>
      manifestOf(objectAt(claim), "persistentvolumeclaims"),
    );
  }

  let recoveries = 0;
  const recoveryOf = (parts: Partial<Recovery>): Recovery => ({
    id: String((recoveries += 1)),
    isNewCluster: false,
    stores: [],
    waiting: [],
    namespaces: [],
    claims: [],
    databases: [],
    adopted: [],
    volumes: [],
    leftOut: [],
    withSurvivors: [],
    optedIn: [],
    withoutBackup: [],
    ...parts,
  });

  const begin = (recovery: Recovery, cluster = context.cluster): Promise<void> =>
    holdBack(extended(context, { cluster }), recovery, () => undefined);

  async function finish(
    deploy: Deployer["deploy"] = () => Promise.resolve(),
    objects: readonly ProgramObject[] = [],
  ): Promise<void> {
    const { failures } = await restoreData(
      context,
      { objects, apps: [], deploy },
      { progress, skipped: [] },
    );
    expect(failures).toEqual([]);
    expect((await RestoreRecord.read(context.cluster))?.has("end")).toBe(true);
  }

  const uidsOf = (claims: readonly Manifest[]): Promise<readonly string[]> =>
    Promise.all(claims.map(async (claim) => uidOf((await context.cluster.find(claim.path)) ?? {})));

  async function expectReplaced(claims: readonly Manifest[]): Promise<void> {
    const former = ["", ...claims.map(({ uid }) => uid)];
    expect((await uidsOf(claims)).filter((uid) => former.includes(uid))).toEqual([]);
  }

  /** The quota is that of the program, no label is left, and a further claim is refused. */
  async function expectStated(name: string): Promise<void> {
    const quotas = (await allowanceQuotas(context.cluster)).filter(
      (quota) => namespaceOf(quota) === name,
    );
    const stated: readonly ResourceQuota[] = allowed.includes(name) ? [quotaFor(name)] : [];
    expect(quotas.map(({ spec }) => spec)).toEqual(stated.map(({ spec }) => spec));
    expect(
      await context.cluster.list("/api/v1/namespaces", { labelSelector: allowanceLabel }),
    ).toEqual([]);
    await expectRefusal(claimOf(`${name}/more`));
  }

  beforeAll(async () => {
    const limited = limitedClassesOf({ ...settings, hetznerVolumes: { "team/fast": one } });
    controlPlane = await startAlone(directory, {}, [limitedClaimsPlugin(limited)]);
    const given = contextOfKubeconfig(controlPlane.adminKubeconfig);
    context = extended(given, { settings, identity: undefined, archiveKey: undefined });
    for (const name of [hcloud, "older"]) await send(classOf(name));
    for (const policy of allowancePolicies({ classes: [hcloud], keys: allowed }))
      await send(plain(policy), allowanceManager);
    await expectRefusal(claimOf("default/data", 10, "older"));
  });

  afterAll(async () => {
    await controlPlane.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  it("accepts a claim at home whose class ends with the name of a class at Hetzner", async () => {
    expect(await answerTo(claimOf("default/home", 10, "nfs-fast"))).toBe("accepted");
  });

  describe("a restore", () => {
    it("replaces a claim that fills its allowance", async () => {
      const claims = await withClaims("full", claimOf("full/data"));
      await begin(recoveryOf({ claims: claims.map((claim) => asLost(claim)) }));
      await finish();
      await expectReplaced(claims);
      await expectStated("full");
    });

    it("replaces claims beyond an allowance, without one, and of an older class, after a kill at each write", async () => {
      const claims = [
        ...(await withClaims("over", claimOf("over/a"), claimOf("over/b", 30))),
        ...(await withClaims("none", claimOf("none/a"), claimOf("none/b", 10, "older"))),
      ];
      const recovery = recoveryOf({ claims: claims.map((claim) => asLost(claim)) });
      const roomAtDeletion: string[] = [];
      for (let lastWrite = 1, isDone = false; !isDone; lastWrite += 1) {
        let writes = 0;
        const killed = context.cluster.guardedBy(() =>
          (writes += 1) > lastWrite ? Promise.reject(new Error("killed")) : Promise.resolve(),
        );
        isDone = await begin(recovery, killed).then(
          () => true,
          (error: unknown) => (expect(messageOf(error)).toBe("killed"), false),
        );
        const [first] = await uidsOf(claims);
        if (first !== claims[0]?.uid && roomAtDeletion.length === 0)
          roomAtDeletion.push(...(await allowanceQuotas(context.cluster)).map(namespaceOf));
      }
      expect(roomAtDeletion).toContain("none");
      await finish();
      await expectReplaced(claims);
      for (const name of ["over", "none"]) await expectStated(name);
      // Without force, as Pulumi and Flux change their objects later.
      for (const [object, fieldManager] of [
        [quotaFor("over", { count: 3, totalGiB: 50 }), allowanceManager],
        [claimOf("over/a"), "kustomize-controller"],
      ] as const) {
        const contentType = "application/apply-patch+yaml";
        const request = {
          path: manifestFor(object, "").path,
          query: { fieldManager, dryRun: "All" },
        };
        await context.cluster.ask({ ...request, method: "PATCH", contentType, body: object });
      }
    });

    it("has room for the claim that an operator creates under another name, and for no further one", async () => {
      const claims = await withClaims("operated", claimOf("operated/db-1"));
      await begin(recoveryOf({ claims: claims.map((claim) => asLost(claim, true)) }));
      await accepted(claimOf("operated/db-2"), "operator");
      await expectRefusal(claimOf("operated/db-3"));
      await finish();
      await expectStated("operated");
    });

    it("gives a claim the default class in a full allowance, if its own class is missing", async () => {
      await withClaims("moved", claimOf("moved/other"));
      const claim = manifestFor(claimOf("moved/data", 20, "proxmox"), "helm");
      await createClaim(context, asLost(claim), false);
      expect(storageClassOf(await context.cluster.find(claim.path))).toBe(hcloud);
      await releaseRoom(context);
      await expectStated("moved");
    });

    it("into a new cluster lets a chart, the program and Flux have the claims that the stack file does not cover", async () => {
      const ofChart = manifestFor(claimOf("chart/data"), "helm");
      const ofCode = manifestFor(claimOf("late/data", 20), "hybrid");
      const ofFlux = manifestFor(claimOf("git/data"), "kustomize-controller");
      const removed = manifestFor(claimOf("removed/data"), "hybrid");
      const namespaces = ["chart", "git", "removed"].map((name) =>
        manifestFor(namespaceNamed(name), "owner"),
      );
      const rebound = [ofChart, ofCode, ofFlux, removed];
      await begin(recoveryOf({ isNewCluster: true, namespaces, rebound }));
      const refused: string[] = [];
      await finish(async () => {
        if (!(await context.cluster.find("/api/v1/namespaces/late"))) {
          await send(namespaceNamed("late"), allowanceManager);
          await send(quotaFor("late"), allowanceManager);
        }
        // The engine starts within seconds, and sends each object once.
        await sleep(1_500);
        for (const claim of [ofChart, ofCode]) {
          await apply(context, claim).catch((error: unknown) => {
            refused.push(namespaceOf(claim.object));
            throw error;
          });
        }
      });
      expect(refused).toEqual(["late"]);
      expect((await uidsOf(rebound)).map(Boolean)).toEqual([true, true, true, false]);
      for (const name of ["chart", "late", "git"]) await expectStated(name);
    });

    it("lets a chart have its undeclared class with a claim, and its own quota, only until its end", async () => {
      const claim = manifestFor(claimOf("classy/data", 10, "of-chart"), "helm");
      const namespaces = [manifestFor(namespaceNamed("classy"), "owner")];
      const ownQuota = (name: string): JsonObject => ({
        ...quotaFor("default"),
        metadata: { namespace: "default", name },
      });
      await begin(recoveryOf({ isNewCluster: true, namespaces, rebound: [claim] }));
      let runs = 0;
      await finish(async () => {
        runs += 1;
        await sleep(1_500);
        for (const object of [classOf("of-chart"), ownQuota("own")]) await send(object, "helm");
        await sleep(200);
        await apply(context, claim);
      });
      expect(runs).toBe(1);
      await expectStated("classy");
      for (const object of [classOf("further"), ownQuota("further")])
        expect(await answerTo(object)).toContain("hybrid:hetznerVolumes");
      for (const { path: own } of [claim, manifestFor(classOf("of-chart"), "")])
        await context.cluster.remove(own);
    });

    const release = (namespace: string, createNamespace = false, parent = ""): ProgramObject =>
      programObject(`urn::::${parent}${resourceType.release}::${namespace}`, resourceType.release, {
        namespace,
        createNamespace,
      });
    const ourRelease = release("platform", false, `${resourceType.hybridCluster}$`);

    it("lets the owner's charts have claims that nothing lists in their first run, but no tenant", async () => {
      const labels = { [tenantLabel]: "a" };
      await send({ ...namespaceNamed("tenant-a"), metadata: { name: "tenant-a", labels } });
      await send(namespaceNamed("elsewhere"));
      const objects = [
        release("hooked", true),
        programObject("urn::::::coded", "kubernetes:core/v1:Namespace", namespaceNamed("coded")),
        ...["coded", "tenant-a", "of-other-chart"].map((name) => release(name)),
        release("[unknown]", true),
      ];
      const names = ["hooked", "coded", "elsewhere"];
      await begin(recoveryOf({ isNewCluster: true }));
      let runs = 0;
      await finish(async () => {
        runs += 1;
        await sleep(1_500);
        await helmInstall("hooks", "hooked", names.map(hookIn));
        expect(await answerTo(claimOf("tenant-a/more"))).toContain("has no allowance");
      }, objects);
      expect(runs).toBe(1);
      // Helm refuses a chart whose Namespace exists.
      expect(await context.cluster.find("/api/v1/namespaces/of-other-chart")).toBeUndefined();
      for (const name of names) await expectStated(name);
    });

    it("repeats a deployment whose charts claim in namespaces that it creates, one after the other", async () => {
      const names = ["named-1a2b", "of-template"];
      await begin(recoveryOf({ isNewCluster: true }));
      const refused: string[] = [];
      await finish(async () => {
        await sleep(1_500);
        const charts = [
          () => send(namespaceNamed("named-1a2b")).then(() => [claimOf("named-1a2b/data")]),
          () => Promise.resolve([namespaceNamed("of-template"), claimOf("of-template/data")]),
        ];
        for (const [index, objects] of charts.entries()) {
          await helmInstall(`late-${index}`, "default", await objects()).catch((error: unknown) => {
            refused.push(messageOf(error));
            throw error;
          });
        }
      }, [release("[unknown]")]);
      expect(refused.map(isAllowanceRefusal)).toEqual([true, true]);
      const claims = names.map((name) => manifestFor(claimOf(`${name}/data`), ""));
      expect((await uidsOf(claims)).map(Boolean)).toEqual([true, true]);
      for (const name of names) await expectStated(name);
    });

    it("stops repeating a deployment that fails, and creates a namespace in each run", async () => {
      await begin(recoveryOf({ isNewCluster: true }));
      let runs = 0;
      const deploy = async (): Promise<void> => {
        await send(namespaceNamed(`random-${(runs += 1)}`));
        throw new Error("the chart is broken");
      };
      const deployer = { objects: [release("default")], apps: [], deploy };
      const { failures } = await restoreData(context, deployer, { progress, skipped: [] });
      expect(failures).toEqual([{ name: "", cause: "the chart is broken" }]);
      expect(runs).toBe(5);
      await expectStated("random-5");
    });

    it.each([
      ["lifts", { cilium: { persistence: true } }, "accepted"],
      ["keeps", {}, "has no allowance"],
    ])("%s the limit of our charts with the helmValues %j", async (_, helmValues, expected) => {
      await send(namespaceNamed("platform"));
      await begin(recoveryOf({ isNewCluster: true }));
      const answers: string[] = [];
      const deploy = async (): Promise<void> => {
        await sleep(1_500);
        answers.push(await answerTo(claimOf("platform/more")));
      };
      const own = extended(context, { settings: { ...settings, helmValues } });
      await restoreData(
        own,
        { objects: [ourRelease], apps: [], deploy },
        { progress, skipped: [] },
      );
      expect(answers).toEqual([expect.stringContaining(expected)]);
      await expectStated("platform");
    });

    it("lifts the limits while a namespace is deleted", async () => {
      await send(namespaceNamed("vanishing"));
      const cluster = context.cluster.guardedBy(async () => {
        await context.cluster.remove("/api/v1/namespaces/vanishing");
      });
      expect(await liftLimits(extended(context, { cluster }), [])).toBe(true);
      await releaseRoom(context);
    });

    it("makes the same room in two runs at once", async () => {
      await withClaims("twice", claimOf("twice/a"));
      const claims = [manifestFor(claimOf("twice/b"), "helm")];
      await Promise.all([makeRoom(context, claims), makeRoom(context, claims)]);
      await accepted(claimOf("twice/b"));
      await expectRefusal(claimOf("twice/c", 1));
      await Promise.all([releaseRoom(context), releaseRoom(context)]);
      await expectStated("twice");
    });

    it("deletes no claim while the server refuses its room, and then continues", async () => {
      const claims = await withClaims("denied", claimOf("denied/data"));
      const policies = admissionPolicy({
        name: "no-quotas",
        resources: [{ group: "", resources: ["resourcequotas"] }],
        refusals: [{ when: "request.namespace == 'denied'", message: "'no quota here'" }],
      }).map((object) => manifestFor(plain(object), "owner"));
      const isRefused = async (): Promise<boolean> =>
        (await answerTo(quotaFor("denied", { count: 0, totalGiB: 0 }), allowanceManager)).includes(
          "no quota here",
        );
      for (const policy of policies) await apply(context, policy);
      await until("the policy", async () => (await isRefused()) || undefined);
      const recovery = recoveryOf({ claims: claims.map((claim) => asLost(claim)) });
      await expect(begin(recovery)).rejects.toThrow("no quota here");
      expect(await uidsOf(claims)).toEqual(claims.map(({ uid }) => uid));
      for (const policy of policies) await context.cluster.remove(policy.path);
      await until("the end of the policy", async () => !(await isRefused()) || undefined);
      await begin(recovery);
      await finish();
      await expectReplaced(claims);
      await expectStated("denied");
    });

    it("makes room in a hundred namespaces with one wait", async () => {
      const names = Array.from({ length: 100 }, (_, index) => `many-${index}`);
      for (const name of names) await send(namespaceNamed(name));
      const claims = names.map((name) => manifestFor(claimOf(`${name}/data`), "helm"));
      const waits = jest.spyOn(context.wait, "until");
      await makeRoom(context, claims);
      expect(waits).toHaveBeenCalledTimes(1);
      waits.mockRestore();
      for (const claim of claims) await accepted(claim.object);
      await releaseRoom(context);
      expect(await hasMadeRoom(context.cluster)).toBe(false);
      await expectStated("many-99");
    });
  });

  it.each(["tested", "untested"])(
    "tests a backup in the namespace %s, which has no room, and leaves nothing",
    async (name) => {
      await withClaims(name, claimOf(`${name}/data`));
      const app = new Application(context, name, () => undefined);
      const look = async (): Promise<unknown> =>
        Promise.all(
          [storageClassesPath, app.path("core", "persistentvolumeclaims")].map(async (list) =>
            (await context.cluster.list(list)).map(nameOf),
          ),
        );
      const before = await look();
      let storageClass: unknown;
      await withScratchVolume(app, { like: "data" }, async (scratch) => {
        const claim = await context.cluster.find(
          app.path("core", `persistentvolumeclaims/${scratch}`),
        );
        storageClass = await context.cluster.find(`${storageClassesPath}/${storageClassOf(claim)}`);
      });
      expect(storageClass).toMatchObject({
        reclaimPolicy: "Delete",
        parameters: { origin: hcloud },
      });
      expect(await look()).toEqual(before);
      await expectStated(name);
    },
  );

  it("hybrid verify gets a claim of each class without an allowance", async () => {
    const sandbox = new Sandbox(context, 5);
    await sandbox.open();
    await volumes.run({ sandbox, settings } as VerifyContext);
    const claims = await sandbox.list(sandbox.path("v1", "persistentvolumeclaims"));
    await sandbox.remove();
    expect(claims.map(storageClassOf)).toEqual([`${sandbox.name}-0`, `${sandbox.name}-1`]);
  });

  describe("hybrid up", () => {
    const said: string[] = [];
    const upContext = (more: object = {}): StackContext =>
      extended(context, {
        stack: "main",
        progress: { say: (text: string) => said.push(text) },
        administrator: () => Promise.resolve({ cluster: context.cluster, controlPlanes: [] }),
        ...more,
      }) as unknown as StackContext;

    const planned = (type: string, action: string, inputs: JsonObject = {}): PlannedResource =>
      ({
        type,
        action,
        urn: `urn::::${resourceType.hetznerAllowances}$${type}::x`,
        after: { inputs },
      }) as unknown as PlannedResource;

    it("puts back what a killed restore has left, but not while a restore holds its lease", async () => {
      await withClaims("left", claimOf("left/a"));
      await makeRoom(
        context,
        ["left/b", "default/a"].map((id) => manifestFor(claimOf(id), "helm")),
      );
      const lease = await RestoreLease.ofCluster(context, "main");
      // The command waits for the next renewal, which shows that the holder is alive.
      expect(await releaseLeftRoom(upContext())).toEqual([
        expect.stringContaining("another command restores it"),
      ]);
      expect(await answerTo(claimOf("left/b"))).toBe("accepted");
      await lease.release();
      expect(await releaseLeftRoom(upContext())).toEqual([]);
      for (const name of ["left", "default"]) await expectStated(name);
    });

    it("leaves the room in the cluster of a second stack, to which the owner's kubeconfig leads", async () => {
      const other = await startAlone(path.join(directory, "other"));
      try {
        const second = extended(contextOfKubeconfig(other.adminKubeconfig), { settings });
        const claims = [manifestFor(claimOf("default/a"), "helm")];
        for (const own of [context, second]) await makeRoom(own, claims);
        const look = (): Promise<unknown> =>
          Promise.all([
            allowanceQuotas(second.cluster),
            second.cluster.find("/api/v1/namespaces/default"),
          ]);
        const before = await look();
        expect(await releaseLeftRoom(upContext({ cluster: second.cluster }))).toEqual([]);
        await expectStated("default");
        expect(await look()).toEqual(before);
        expect(await hasMadeRoom(second.cluster)).toBe(true);
      } finally {
        await other.stop();
      }
    });

    it("stops if it cannot read the claims, unless the cluster is new or the plan can repair its access", async () => {
      const silent = upContext({ administrator: () => Promise.reject(new Error("no response")) });
      const check = (...others: readonly PlannedResource[]): Promise<void> =>
        requireRoomForClaims(silent, {
          stack: "main",
          resources: [planned(resourceType.claim, "create", claimOf("grown/new")), ...others],
        });
      const deployed = planned(resourceType.quota, "same", quotaFor("grown"));
      await expect(check(deployed, planned(resourceType.firewall, "same"))).rejects.toThrow(
        /no response\nNothing was deployed. Fix: hybrid doctor/,
      );
      await check();
      expect(said).toEqual([]);
      await check(deployed, planned(resourceType.firewall, "update"));
      expect(said).toEqual([expect.stringContaining("no response")]);
    });

    it("lists the claims without cover, with lines that cover them", async () => {
      await withClaims("listed", claimOf("listed/a"), claimOf("listed/b", 15));
      await withClaims(
        "unlisted",
        claimOf("unlisted/a", 10, "older"),
        claimOf("unlisted/home", 10, "proxmox"),
      );
      const [task = ""] = await uncoveredClaimTasks(upContext());
      expect(task).toContain("  listed/b (15Gi)\n");
      expect(task).not.toContain("unlisted/home");
      const lines = parse(task.slice(task.indexOf("  hybrid:hetznerVolumes:"))) as Record<
        string,
        Record<string, Room>
      >;
      const stated = lines["hybrid:hetznerVolumes"];
      expect(stated).toMatchObject({ listed: { count: 2, totalGiB: 25 }, "unlisted/older": one });
      const covered = allowancesOf({
        ...settings,
        hetznerVolumes: { ...settings.hetznerVolumes, ...stated },
      });
      for (const name of new Set(Object.keys(stated ?? {}).map((key) => key.replace(/\/.*/, ""))))
        await send(plain(allowanceQuota(name, covered)), allowanceManager);
      expect(await uncoveredClaimTasks(upContext())).toEqual([]);
    });

    it("stops if the claim of a removed volume takes the room of a new one", async () => {
      await withClaims("grown", claimOf("grown/former"));
      const planOf = (claim: JsonObject, room: Room): Plan => ({
        stack: "main",
        resources: [
          planned(resourceType.claim, "create", claim),
          planned(resourceType.quota, "same", quotaFor("grown", room)),
        ],
      });
      await expect(
        requireRoomForClaims(upContext(), planOf(claimOf("grown/new"), one)),
      ).rejects.toThrow(
        /^grown\/new: .*grown\/former \(10Gi\).* grown: \{ count: 2, totalGiB: 20 \}$/s,
      );
      await requireRoomForClaims(
        upContext(),
        planOf(claimOf("grown/new"), { count: 2, totalGiB: 20 }),
      );
      await requireRoomForClaims(
        upContext(),
        planOf(claimOf("grown/former"), { count: 0, totalGiB: 0 }),
      );
      // A preview without a cluster does not know the name of a new Namespace.
      await requireRoomForClaims(upContext(), planOf(claimOf("[unknown]/new"), one));
    });
  });

  it("hybrid status names the key for a StatefulSet and an ephemeral volume", async () => {
    await withClaims("watched", claimOf("watched/data"));
    for (const name of ["bare", "ephemeral"]) await withClaims(name);
    const labels = { app: "db" };
    const workload = (
      kind: string,
      namespace: string,
      spec: JsonObject,
      pod: JsonObject = {},
    ): JsonObject => ({
      apiVersion: "apps/v1",
      kind,
      metadata: { namespace, name: "db" },
      spec: {
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: { containers: [{ name: "db", image: "db:1" }], ...pod },
        },
        ...spec,
      },
    });
    const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claimSpec() }];
    for (const name of ["watched", "bare"])
      await send(workload("StatefulSet", name, { volumeClaimTemplates }));
    const volumes = [
      { name: "scratch", ephemeral: { volumeClaimTemplate: { spec: claimSpec() } } },
    ];
    await send(workload("Deployment", "ephemeral", {}, { volumes }));
    const advice = await until("the three refusals", async () => {
      const { report } = await statusThrough(context.cluster, { stack: "main", settings });
      const found = report.applications.flatMap(({ name, problems }) =>
        problems.filter(({ cause }) => cause.includes("allowance")).map(({ next }) => [name, next]),
      );
      return found.length === 3 ? (Object.fromEntries(found) as unknown) : undefined;
    });
    expect(advice).toEqual({
      watched: expect.stringContaining(
        "raise count and totalGiB of hybrid:hetznerVolumes.watched",
      ) as unknown,
      bare: expect.stringMatching(/^add the entry "bare" .* hybrid:hetznerVolumes/) as unknown,
      ephemeral: expect.stringMatching(/hybrid:hetznerVolumes|emptyDir/) as unknown,
    });
  });
});
