import { claimClientName } from "../../../../platform/backups/components/claims/pods";
import { backupMark } from "../../../../platform/backups/model/claimBackups";
import { reportsConfigMap, reportsOf } from "../../../../platform/backups/model/reports";
import { serverName, serverPort } from "../../../../platform/backups/model/server";
import { backupNamespace, claimsJobName } from "../../../../config/model/backups/volumeServers";
import { type Json, mergeJson, objectAt, objectsAt, textAt } from "../../../../base/json";
import { run } from "../../../../base/processes";
import { tenantBackupClass } from "../../../../config/names/tenantLabel";
import { kubectlOf } from "../../grounds/realNode/selfService/setup";
import { namespaceOf } from "../../../../platform/features/tenants/requests";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { Drill } from "../../harness/drill";
import {
  addressOf,
  becomesReady,
  type Context,
  outcomeOfJob,
} from "../../grounds/realNode/pods/podDrill";
import { nodesDirectory } from "../../grounds/realNode/node";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { type Data, files, objects, rows, secretValue } from "./data";
import { setup } from "./setup";
import { hybrid, tenant } from "./stack";
import { ballast, idleWriter, ofRepository, ofTenant, podWith, spareClaim } from "./workloads";

const ofAlice = namespaceOf(tenant);

const dataOf = (context: Context) => ({
  wiki: [
    files(context, "wiki", "deployment/wiki", "/data"),
    rows(context, "wiki", "deployment/wiki"),
    objects(context, "wiki", "bucket-credentials", "app-wiki"),
  ],
  alice: [
    files(context, ofAlice, "deployment/web", "/files"),
    rows(context, ofAlice, "deployment/sql"),
    objects(context, ofAlice, "bucket-site", `${tenant}.site`),
  ],
  idle: [files(context, ofAlice, "pod/writer", "/idle")],
  blog: [files(context, "blog", "deployment/blog", "/content", "33:44")],
});

/** What each had when it was backed up, by its name. */
const saved = new Map<string, string>();

async function write(context: Context, all: readonly Data[]): Promise<void> {
  for (const data of all) {
    await context.eventually(`writes the ${data.name}`, "", data.write);
    saved.set(data.name, await data.read());
  }
}

/** @returns what each has afterwards */
async function damage(context: Context, all: readonly Data[]): Promise<Map<string, string>> {
  const damaged = new Map<string, string>();
  for (const { name, damage: change, read } of all) {
    context.check(`damages the ${name}`, await change(), "");
    damaged.set(name, await read());
    context.check("they differ from the backup", damaged.get(name) !== saved.get(name), true);
  }
  return damaged;
}

async function compare(context: Context, all: readonly Data[], expected = saved): Promise<void> {
  for (const { name, read } of all) await context.eventually(name, expected.get(name), read, 120);
}

/** Runs kubectl as the administrator. @returns both outputs, also of a refusal */
export async function kubectl({ stage }: Context, args: string, input = ""): Promise<string> {
  const env = { KUBECONFIG: stage.kubeconfigFile, HOME: nodesDirectory };
  return (await run(programOf("kubectl"), args.split(" "), { env, input })).output.trim();
}

export const applyRepository = (context: Context): Promise<string> =>
  kubectl(
    context,
    "apply -n blog --server-side --field-manager=kustomize-controller -f -",
    ofRepository,
  );

const data: Drill<RealNodeStage> = {
  name: "data",
  description: "an application, a tenant with a full quota, and a namespace from Git get data",
  run: async (context) => {
    const asAlice = kubectlOf(context, tenant);
    await kubectl(context, "create namespace blog");
    await applyRepository(context);
    const refusals = async (input: string) =>
      /rror.*/.exec(await asAlice("apply -f -", input))?.[0];
    await context.eventually("refusals of the tenant's objects", undefined, () =>
      refusals(ofTenant),
    );
    await asAlice("apply -f -", idleWriter);
    await becomesReady(context, "blog");
    await becomesReady(context, ofAlice, 4);
    await write(context, Object.values(dataOf(context)).flat());
    const disowned = await asAlice(
      'patch pvc/db-shop-1 --type=merge -p {"metadata":{"ownerReferences":null}}',
    );
    context.check(
      "the tenant cannot disown the claim of its database",
      disowned.includes("belongs to a database"),
      true,
    );
    await asAlice("delete pod writer");
    await context.eventually("a pod that fills the quota", undefined, () => refusals(ballast));
    const more = await asAlice("create -f -", podWith({}));
    context.check(
      "one more pod",
      /exceeded quota: [\w-]+/.exec(more)?.[0],
      "exceeded quota: hybrid-tenant-pods",
    );
    const asBackup = await asAlice(
      "create -f -",
      podWith({ priorityClassName: tenantBackupClass }),
    );
    context.check(
      "one with the priority of backups",
      asBackup.includes("cannot choose a priority"),
      true,
    );
  },
};

async function reported({ stage }: Context): Promise<readonly string[]> {
  const reference = { apiVersion: "v1", kind: "ConfigMap", namespace: backupNamespace };
  const reports = reportsOf(await stage.client.get({ ...reference, name: reportsConfigMap }));
  return reports
    .map(({ owner, name, error }) => `${owner}/${name}: ${error?.split(".")[0] ?? "ok"}`)
    .sort();
}

const night: Drill<RealNodeStage> = {
  name: "night",
  description: "the nightly job finds the claims, and one that fails does not stop the others",
  run: async (context) => {
    const { stage } = context;
    const metadata = { namespace: backupNamespace, name: claimsJobName("home") };
    const cronJob = await stage.client.get({
      apiVersion: "batch/v1",
      kind: "CronJob",
      ...metadata,
    });
    const spec = { ...objectAt(cronJob, "spec", "jobTemplate", "spec"), backoffLimit: 0 };
    await stage.apply([{ apiVersion: "batch/v1", kind: "Job", metadata, spec }]);
    await context.step("the job runs", () =>
      context.eventually(
        "its outcome",
        "Failed",
        () => outcomeOfJob(context, backupNamespace),
        600,
      ),
    );
    console.log(await kubectl(context, `logs -n ${backupNamespace} job/${metadata.name}`));
    context.check("its reports", await reported(context), [
      "blog/content: ok",
      "blog/solo: no second pod can mount it",
      `${ofAlice}/db-shop: ok`,
      `${ofAlice}/files: ok`,
      `${ofAlice}/idle: ok`,
    ]);
    await context.eventually("the pods that it leaves", "", () =>
      stage.kubectl("get", "pods", "-A", "-o=name", "-l", "hybrid.cluster/claim-backup"),
    );
    await kubectl(context, `label -n blog pvc/solo ${backupMark}=false`);
    await kubectl(context, `delete -n ${backupNamespace} job/${metadata.name}`);
    await hybrid(context, `backup wiki ${ofAlice}`);
  },
};

const limits: Drill<RealNodeStage> = {
  name: "limits",
  description:
    "a tenant reads only its own backups and deletes none; the job creates only its own pods",
  run: async (context) => {
    const server = `http://${await addressOf(context, backupNamespace, serverName("home"))}:${serverPort}`;
    const login = await secretValue(context, ofAlice, claimClientName, "login");
    const headers = {
      authorization: `Basic ${btoa(`${ofAlice}:${login}`)}`,
      accept: "application/vnd.x.restic.rest.v2",
    };
    const ask = (path: string, method = "GET") => fetch(server + path, { method, headers });
    const [first] = objectsAt((await (await ask(`/${ofAlice}/snapshots/`)).json()) as Json);
    const snapshot = `/${ofAlice}/snapshots/${textAt(first, "name")}`;
    context.check("the tenant deletes a snapshot", (await ask(snapshot, "DELETE")).status, 403);
    context.check("it reads the snapshot", (await ask(snapshot)).status, 200);
    context.check("it reads another repository", (await ask("/blog/config")).status, 403);

    const cronJob = `get -n ${backupNamespace} cronjob/${claimsJobName("home")}`;
    const templates = await kubectl(
      context,
      `${cronJob} -o=jsonpath={..env[?(@.name=="PODS")].value}`,
    );
    const own = objectAt(JSON.parse(templates.replaceAll(/@\w+@/g, "content")) as Json, "root");
    const asJob = `-n blog --as=system:serviceaccount:${backupNamespace}:claims`;
    const refusal = async (args: string, object?: Json) =>
      /cannot .*|deletes only.*|writes only.*/.exec(
        await kubectl(context, `${args} ${asJob} --dry-run=server`, JSON.stringify(object)),
      )?.[0];
    const pod = (spec: Json) =>
      mergeJson(own, {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { generateName: `${claimClientName}-` },
        spec,
      });
    const [container = {}] = objectsAt(own, "spec", "containers");
    const volumes = objectsAt(own, "spec", "volumes");
    const cases: Readonly<Record<string, Json>> = {
      "a token": { automountServiceAccountToken: true },
      "other volumes than claims": {
        volumes: [...volumes, { name: "s", secret: { secretName: "s" } }],
      },
      "other Secrets": { containers: [{ ...container, envFrom: [{ secretRef: { name: "s" } }] }] },
      "write access to a claim": {
        containers: [{ ...container, volumeMounts: [{ name: "data", mountPath: "/d" }] }],
      },
    };
    context.check("the job's own pod", await refusal("create -f -", pod({})), undefined);
    for (const [what, spec] of Object.entries(cases))
      context.check(
        `one with ${what}`,
        await refusal("create -f -", pod(spec)),
        `cannot create a pod with ${what}`,
      );
    context.check(
      "it deletes another pod",
      await refusal("delete pods -l app=blog"),
      "deletes only its own pods",
    );
    context.check(
      "it reads Secrets",
      await kubectl(context, `auth can-i get secrets ${asJob}`),
      "no",
    );
  },
};

const application: Drill<RealNodeStage> = {
  name: "application",
  description: "its volume, its database and its bucket return together",
  run: async (context) => {
    const { wiki } = dataOf(context);
    await damage(context, wiki);
    await hybrid(context, "app restore wiki --all --replace");
    await compare(context, wiki);
  },
};

const ofOneTenant: Drill<RealNodeStage> = {
  name: "tenant",
  description: "its volumes, its database and its bucket return, and the restore is undone",
  run: async (context) => {
    const { alice, idle } = dataOf(context);
    const asAlice = kubectlOf(context, tenant);
    const withWriter = async (work: () => Promise<unknown>): Promise<void> => {
      await asAlice("apply -f -", idleWriter);
      await asAlice("wait --for=condition=Ready --timeout=300s pod/writer");
      await work();
      await asAlice("delete pod writer");
    };
    await asAlice("delete pod ballast");
    const damaged = await damage(context, alice);
    await withWriter(() => damage(context, idle));
    const output = await hybrid(context, `app restore ${ofAlice} --all --replace`);
    await compare(context, alice);
    await withWriter(() => compare(context, idle));
    await hybrid(context, /To undo the restore: hybrid (.*)/.exec(output)?.[1] ?? "no undo");
    await compare(context, alice, damaged);
  },
};

const withFullQuota: Drill<RealNodeStage> = {
  name: "full quota",
  description: "a tenant's backups are tested while its quota has no room for a claim",
  run: async (context) => {
    const asAlice = kubectlOf(context, tenant);
    const storage = () => kubectl(context, "get storageclasses,pv,pvc -A -o=name");
    await asAlice("create -f -", spareClaim("fifth"));
    const refusal = await asAlice("create -f -", spareClaim("sixth"));
    context.check("a further claim is refused", refusal.includes("exceeded quota"), true);
    const before = await storage();
    await hybrid(context, `backup --test ${ofAlice}`);
    await context.eventually("classes, volumes and claims", before, storage);
    await asAlice("delete pvc fifth");
  },
};

const fromGit: Drill<RealNodeStage> = {
  name: "git",
  description: "a claim that is deleted and applied again gets its files back",
  run: async (context) => {
    const { blog } = dataOf(context);
    await hybrid(context, "backup --test blog");
    await kubectl(context, `delete -n blog deployment/blog pvc/content secret/${claimClientName}`);
    const refused = await hybrid(context, "app restore blog --replace", 1);
    context.check("the fix without the claim", refused.includes("create it again, with 1Gi"), true);
    await applyRepository(context);
    await becomesReady(context, "blog");
    await hybrid(context, "app restore blog");
    await compare(context, blog);
  },
};

/** Each needs `setup`, `data` and `night`. */
export const drills = [
  setup,
  data,
  night,
  limits,
  application,
  ofOneTenant,
  withFullQuota,
  fromGit,
];
