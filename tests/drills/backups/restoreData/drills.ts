import { rmSync } from "node:fs";
import path from "node:path";
import type { DataContext, Loss } from "../../../../cli/backups/loss/loss";
import type { Recovery } from "../../../../cli/backups/loss/record";
import { Progress } from "../../../../cli/base/terminal/progress";
import { Wait } from "../../../../cli/base/wait";
import type { Deployer } from "../../../../cli/commands/restore/data/deployer";
import { holdBack } from "../../../../cli/backups/recovery/hold";
import { matchDatabases } from "../../../../cli/backups/recovery/moments";
import { planRecovery } from "../../../../cli/backups/recovery/plan";
import { restoreData } from "../../../../cli/commands/restore/data/run";
import { formerStorage, liveStorage } from "../../../../cli/backups/recovery/storage";
import { recountQuotas } from "../../../../cli/commands/restore/data/tenantObjects";
import { recoveryText } from "../../../../cli/backups/recovery/text";
import {
  nameOf,
  namespaceOf,
  qualifiedName,
  volumeNameOf,
} from "../../../../cli/stack/cluster/objects";
import { extended } from "../../../../cli/stack/context";
import { bucketFolder, bucketVariables } from "../../../../components/shared/uploads/bucketUpload";
import { backupMark } from "../../../../platform/backups/model/claimBackups";
import { objectsJob } from "../../../../platform/backups/model/objects";
import { recordName } from "../../../../config/run/restoreRun";
import { repositoriesFolder } from "../../../../platform/backups/model/server";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { type JsonObject, objectAt, textAt } from "../../../../base/json";
import type { PersistentVolume } from "../../../../base/kubernetes/kinds/builtIn";
import { containerSecurity } from "../../../../base/kubernetes/containerSecurity";
import { messageOf } from "../../../../base/messageOf";
import { outputOf } from "../../../../base/processes";
import { sharedCluster } from "../../../../platform/features/postgres/databases";
import { archiveNow } from "../../../../platform/features/postgres/recovery";
import { Session } from "../../../../platform/features/postgres/session";
import { kubectlOf } from "../../grounds/realNode/selfService/setup";
import { applyRepository, kubectl } from "../backup/drills";
import { bucketKey, startS3Server } from "../backup/s3Server";
import { options as ofBackups } from "../backup/setup";
import { hybrid, tenant } from "../backup/stack";
import { ofTenant } from "../backup/workloads";
import { contextOfKubeconfig } from "../../harness/commandContext";
import type { Drill } from "../../harness/drill";
import { becomesReady, type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import { vaultImage } from "../../grounds/realNode/pods/vaultPod";
import { RealNodeStage } from "../../grounds/realNode/stage";
import { dataOf, type Known, ofAlice, pageOf, poll } from "./data";
import { drillDeployer } from "./program";
import { createProject, loseProject, openProject } from "./project";

export const options = {
  ...ofBackups,
  images: [...ofBackups.images, vaultImage],
  needs: { ...ofBackups.needs, programs: [...ofBackups.needs.programs, "bao"] },
};

/** What each had when it was backed up, by its name. */
const saved = new Map<string, string>();

/** That of the cluster that runs. */
let deployer: Deployer;

const allData = (context: Context): readonly Known[] => Object.values(dataOf(context)).flat();

async function remember(context: Context): Promise<void> {
  for (const { name, read } of allData(context)) saved.set(name, await read());
  context.check(
    "data that cannot be read",
    [...saved].filter(([, value]) => /^$|rror|ERROR|not set/.test(value)),
    [],
  );
}

/** Compares every file, row, object and secret, and all that the client has seen. */
async function compare(
  context: Context,
  endPolling: Awaited<ReturnType<typeof poll>>,
  lastingPolicies: readonly string[] = [],
): Promise<void> {
  for (const { name, read } of [...allData(context), { name: "page", read: () => pageOf(context) }])
    await context.eventually(name, saved.get(name), read, 120);
  const seen = await endPolling();
  context.check(
    "the client has seen the page and the pods",
    seen.has("page") && seen.size > 4,
    true,
  );
  for (const [name, values] of seen)
    context.check(`all that it has seen of the ${name}`, [...values], [saved.get(name)]);
  const policies = await context.stage.kubectl("get", "validatingadmissionpolicies", "-o=name");
  const names = policies.split("\n").map((line) => path.basename(line));
  context.check(
    "the admission policies that are left",
    names.filter((name) => name.startsWith(recordName)),
    lastingPolicies,
  );
}

async function begin(data: DataContext, loss: Loss): Promise<Recovery> {
  const recovery = await matchDatabases(data, await planRecovery(data, loss), {
    confirm: () => Promise.resolve(true),
  });
  console.log(recoveryText(recovery));
  await holdBack(data, recovery, console.log);
  return recovery;
}

/** @param interruptsAt the output at which Ctrl-C comes @returns the names of the failures */
async function restore(data: DataContext, interruptsAt?: string): Promise<readonly string[]> {
  const interruption = new AbortController();
  const write = (text: string): void => {
    process.stdout.write(`    | ${text}`);
    if (interruptsAt !== undefined && text.includes(interruptsAt)) interruption.abort();
  };
  const progress = new Progress({ screen: { write }, isVerbose: true });
  const wait = new Wait(data.wait.clock, interruption.signal, console.log);
  const { failures, notes } = await restoreData(
    extended(data, { interruption: interruption.signal, wait }),
    deployer,
    { progress, skipped: [] },
  );
  console.log([...failures.map(({ cause }) => cause), ...notes].join("\n"));
  return failures.map(({ name }) => name);
}

const before: Drill<RealNodeStage> = {
  name: "before",
  description: "an application, a tenant, a namespace from Git and Vault get data and a backup",
  run: async (context) => {
    await Promise.all([startS3Server(), createProject()]);
    const project = await openProject(context);
    deployer = await drillDeployer(context, project);
    await deployer.deploy("deploying", []);
    await kubectl(context, "create namespace blog");
    await applyRepository(context);
    await kubectl(context, `label -n blog pvc/solo ${backupMark}=false`);
    await context.eventually("refusals of the tenant's objects", undefined, async () => {
      await recountQuotas(project.data, ofAlice);
      return /rror.*/.exec(await kubectlOf(context, tenant)("apply -f -", ofTenant))?.[0];
    });
    await becomesReady(context, ofAlice, 3);
    for (const { name, write } of allData(context))
      await context.eventually(`writes the ${name}`, "", write);
    await kubectl(context, "delete pods -n wiki --all");
    await context.eventually("files and rows on the page", "4\n200\n", async () =>
      (await pageOf(context)).slice(0, 6),
    );
    saved.set("page", await pageOf(context));
    await remember(context);
    // The first base backup must precede that of the volume.
    await hybrid(context, "postgres backup");
    await hybrid(context, `backup state objects vault wiki blog ${ofAlice}`);
  },
};

/** A row that the backup of the volume does not know, and that the archive has. */
async function addLaterRow(context: Context, data: DataContext): Promise<void> {
  const insert = `psql -qc "INSERT INTO notes (text) VALUES ('later')"`;
  context.check("a later row", await shellOf(context, "wiki", "deployment/wiki")(insert), "");
  context.check(
    "it is archived",
    await archiveNow(new Session(data), { name: sharedCluster }),
    true,
  );
}

/** Moves the data of a repository away, or back. */
async function moveData(
  { settings }: DataContext,
  name: string,
  from: string,
  to: string,
): Promise<void> {
  const bucket = settings.appBackups;
  if (bucket === undefined) throw new Error("the stack has no bucket");
  const env = {
    PATH: process.env["PATH"],
    ...bucketVariables(bucket, { accessKeyId: bucketKey, secretKey: bucketKey }),
  };
  const folder = `${bucketFolder(bucket)}/${repositoriesFolder}/${name}`;
  await outputOf("rclone", ["move", "--config=/dev/null", `${folder}/${from}`, `${folder}/${to}`], {
    env,
  });
}

async function checkHold(context: Context): Promise<void> {
  const isRefused = async (args: string): Promise<boolean> =>
    (await kubectl(context, `${args} --dry-run=server`)).includes("let 'hybrid restore' end");
  const backUp = (namespace: string, name: string): Promise<boolean> =>
    isRefused(`create job now -n ${namespace} --from=cronjob/${name}`);
  const asFlux =
    "--as=system:serviceaccount:flux-system:kustomize-controller --as-group=system:masters";
  context.check(
    "a pod of the application is refused",
    await isRefused(
      "run early -n wiki --image=none --overrides=" + JSON.stringify({ spec: restrictedPod }),
    ),
    true,
  );
  context.check("a backup of its volume", await backUp("wiki", "backup"), true);
  context.check("one of its bucket", await backUp("seaweedfs", "backup-wiki"), true);
  context.check("one of the objects", await backUp(backupNamespace, objectsJob), true);
  context.check("one of Vault, which is back", await backUp("vault", "vault-snapshot"), false);
  context.check("an object of Flux", await isRefused(`create configmap early ${asFlux}`), true);
  context.check(
    "its routes",
    await context.stage.kubectl("get", "httproutes", "-n=wiki", "-o=name"),
    "",
  );
}

const restrictedPod = {
  securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
  containers: [{ name: "early", image: "none", securityContext: containerSecurity() }],
};

const everything: Drill<RealNodeStage> = {
  name: "everything",
  description:
    "cluster, disks and project are deleted; the restore is interrupted, and one backup is damaged",
  run: async (context) => {
    await addLaterRow(context, (await openProject(context)).data);
    await context.step("the cluster is lost", () => context.stage.replaceCluster());
    rmSync(path.join(context.stage.nodes[0].directory, "var/lib/volumes"), { recursive: true });
    await loseProject(context);
    const project = await openProject(context);
    const { data } = project;
    deployer = await drillDeployer(context, project);
    const endPolling = await poll(context);
    const storage = await formerStorage(data, []);
    const recovery = await begin(data, {
      isNewCluster: true,
      storage,
      lostClaims: storage.claims.map(qualifiedName),
      volumes: [],
    });
    context.check("without a backup", recovery.withoutBackup.toSorted(), [
      `volume cache of ${ofAlice}`,
      "volume solo of blog",
    ]);
    await moveData(data, "blog", "index", "away");
    const interrupted = await restore(data, "wiki: restoring the volumes").catch(messageOf);
    context.check("the first run", interrupted, "This operation was aborted");
    await checkHold(context);
    await holdBack(data, recovery, console.log);
    context.check("failures of the second run", await restore(data), ["blog"]);
    await applyRepository(context);
    await context.eventually("the others run", saved.get("page"), () => pageOf(context));
    await context.eventually("its pod is refused", true, async () =>
      (await kubectl(context, "get -n blog deployment/blog -o=jsonpath={.status}")).includes(
        "is not restored yet",
      ),
    );
    await moveData(data, "blog", "away", "index");
    context.check("failures of the third run", await restore(data), []);
    await compare(context, endPolling);
  },
};

const isLocal = (claim: JsonObject): boolean => /^(vault|databases)\//.test(qualifiedName(claim));

const disks: Drill<RealNodeStage> = {
  name: "disks",
  description: "the cluster and PostgreSQL survive the other disks, and the database is set back",
  run: async (context) => {
    const { data } = await openProject(context);
    await addLaterRow(context, data);
    const storage = await liveStorage(data.cluster);
    const lost = storage.claims.filter((claim) => !isLocal(claim));
    const endPolling = await poll(context);
    const recovery = await begin(data, {
      isNewCluster: false,
      storage,
      lostClaims: lost.map(qualifiedName),
      volumes: [],
    });
    context.check("failures", await restore(data), []);
    const volumeOf = (claim: JsonObject): string => textAt(claim, "spec", "volumeName");
    const now = (await liveStorage(data.cluster)).claims.map(volumeOf);
    context.check(
      "lost volumes that are still bound",
      lost.map(volumeOf).filter((one) => now.includes(one)),
      [],
    );
    await compare(context, endPolling);
    await shellOf(context, "wiki", "deployment/wiki")("echo newer >/data/newer");
    await holdBack(data, recovery, console.log);
    context.check("failures of a further run", await restore(data), []);
    context.check(
      "it keeps newer data",
      await shellOf(context, "wiki", "deployment/wiki")("cat /data/newer"),
      "newer",
    );
  },
};

const node: Drill<RealNodeStage> = {
  name: "node",
  description: "the only node is lost; its volumes survive, with data that is in no backup",
  run: async (context) => {
    const { stage } = context;
    await shellOf(
      context,
      ofAlice,
      "deployment/sql",
    )(`psql -qc "INSERT INTO notes (text) VALUES ('newer')"`);
    await hybrid(context, "backup objects");
    await archiveNow(new Session(contextOfKubeconfig(stage.kubeconfigFile)), {
      name: sharedCluster,
    });
    await remember(context);
    const former = await stage.client.list("v1", "PersistentVolume");
    await context.step("the cluster is lost", () => stage.replaceCluster());
    const project = await openProject(context);
    deployer = await drillDeployer(context, project);
    const endPolling = await poll(context);
    const storage = await formerStorage(project.data, []);
    const volumes = storage.claims
      .filter((claim) => !isLocal(claim))
      .map((claim): PersistentVolume => {
        const name = volumeNameOf(claim);
        const spec = objectAt(
          former.find((one) => nameOf(one) === name),
          "spec",
        );
        const claimRef = { namespace: namespaceOf(claim), name: nameOf(claim) };
        return {
          apiVersion: "v1",
          kind: "PersistentVolume",
          metadata: { name },
          spec: { ...spec, claimRef },
        };
      });
    await begin(project.data, {
      isNewCluster: true,
      storage,
      lostClaims: storage.claims.filter(isLocal).map(qualifiedName),
      volumes,
    });
    context.check("failures", await restore(project.data), []);
    await kubectl(context, "create namespace blog");
    await applyRepository(context);
    await compare(context, endPolling, [`${recordName}-disks`]);
  },
};

export const drills = [before, everything, disks, node];
