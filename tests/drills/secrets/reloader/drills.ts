import { graceSeconds } from "../../../../cli/health/status/outdatedPods";
import { type Report, subjectsOf } from "../../../../cli/health/status/report";
import { qualifiedName, uidOf } from "../../../../cli/stack/cluster/objects";
import { mergeJson, textAt } from "../../../../base/json";
import { databaseSecret } from "../../../../platform/features/postgres/requests";
import { type ApiObject, referenceTo } from "../../../../lab/kubernetes/apiObject";
import { seconds } from "../../grounds/daemons/command";
import type { Program } from "../../grounds/program";
import { becomesReady, type Context, restartsIn } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import type { Drill } from "../../harness/drill";
import { checkEnd } from "../../harness/hybrid";
import { blocksOf } from "../../harness/runbooks/page";
import {
  applySecret,
  chartObjects,
  deploy,
  ownObjects,
  render,
  synchronize,
  typed,
  writeProject,
} from "./cluster";

const servers = ["shop", "ledger", "wiki"];
const jobs = ["billing", "paused"];
/** A kubelet tries a container without its Secret again within this time. */
const waitSeconds = 120;
/** Each value that Vault ever has starts with it. */
const tokenPrefix = "vault-token-";

/** The status takes two events within `graceSeconds` for simultaneous. Times have whole seconds. */
const pause = (): Promise<void> => seconds(graceSeconds + 2);

const inSystem = ({ stage }: Context, ...args: readonly string[]): Promise<string> =>
  stage.kubectl("-n", "kube-system", ...args);

const reloaderPods = ({ stage }: Context) =>
  stage.pods("kube-system", "app.kubernetes.io/name=reloader");

/** Waits until exactly so many pods of Reloader exist, and are ready. */
async function reloaderHas(context: Context, count: number): Promise<void> {
  await inSystem(context, "rollout", "status", "deployment/reloader", `--timeout=${waitSeconds}s`);
  const look = async (): Promise<number> => (await reloaderPods(context)).length;
  await context.eventually("pods of Reloader", count, look, waitSeconds);
}

async function scaleReloader(context: Context, count: number): Promise<void> {
  await inSystem(context, "scale", "deployment/reloader", `--replicas=${count}`);
  await reloaderHas(context, count);
}

async function allReady(context: Context): Promise<void> {
  for (const app of servers) await becomesReady(context, app);
}

const podIds = async ({ stage }: Context): Promise<readonly string[]> =>
  (await Promise.all(servers.map((app) => stage.pods(app)))).flat().map(uidOf);

const jobsOf = ({ stage }: Context): Promise<readonly ApiObject[]> =>
  stage.client.list("batch/v1", "Job");

async function expectVariable(
  context: Context,
  app: string,
  name: string,
  value: string,
): Promise<void> {
  const workload = `${app === "wiki" ? "statefulset" : "deployment"}/${app}`;
  const look = async (): Promise<boolean> =>
    (await context.stage.kubectl("-n", app, "exec", workload, "--", "env"))
      .split("\n")
      .includes(`${name}=${value}`);
  await context.eventually(`${app} has the expected ${name}`, true, look, waitSeconds);
}

const expectToken = (context: Context, version: string): Promise<void> =>
  expectVariable(context, "shop", "TOKEN", tokenPrefix + version);

async function storeToken(context: Context, version: string): Promise<void> {
  for (const app of ["shop", ...jobs]) await synchronize(context, app, tokenPrefix + version);
}

const databaseSecretOf = (program: Program): ApiObject =>
  program
    .objectsOf("apps")
    .find((object) => qualifiedName(object) === `ledger/${databaseSecret}`) as ApiObject;

const expectPassword = (context: Context, program: Program): Promise<void> =>
  expectVariable(
    context,
    "ledger",
    "PGPASSWORD",
    textAt(databaseSecretOf(program), "stringData", "password"),
  );

const setTheme = ({ stage }: Context, theme: string): Promise<string> =>
  stage.kubectl(
    "-n",
    "wiki",
    "patch",
    "configmap",
    "theme",
    `--patch={"data": {"THEME": "${theme}"}}`,
  );

/** Checks the next step of each problem and of each note about a secret. */
async function expectFindings(
  context: Context,
  problems: readonly string[],
  notes: readonly string[] = [],
): Promise<Report> {
  await pause();
  const { stdout, output } = await typed(context, "hybrid status --json");
  if (stdout === "") throw new Error(output);
  const report = JSON.parse(stdout) as Report;
  const stepsOf = (all: readonly { readonly kind: string; readonly next: string }[]) =>
    all
      .filter(({ kind }) => kind === "secret")
      .map(({ next }) => next)
      .toSorted();
  const unread = report.unread.filter((line) => line.startsWith("changed secrets"));
  const found = subjectsOf(report).flatMap((subject) => subject.problems);
  context.check(
    "the findings of the status",
    { problems: stepsOf(found), notes: stepsOf(report.notes), unread },
    { problems, notes, unread: [] },
  );
  return report;
}

const restartOf = (app: string): string => `hybrid app restart ${app}`;

async function restart(context: Context, app: string): Promise<void> {
  const ofManual = blocksOf("../applications/secrets.md").find(({ content }) =>
    content.includes("app restart"),
  );
  const line = (ofManual?.content ?? "false").replace("shop", app);
  checkEnd(context, await typed(context, line), 0, `${app} is restarted`);
}

async function forceSynchronization(context: Context, version: string): Promise<void> {
  const annotation = `force-sync=${Date.now()}`;
  await context.stage.kubectl(
    "-n",
    "shop",
    "annotate",
    "externalsecrets",
    "--all",
    annotation,
    "--overwrite",
  );
  await storeToken(context, version);
}

async function firstDay(context: Context): Promise<void> {
  const { stage } = context;
  const program = await render();
  writeProject();
  await stage.apply(
    await chartObjects(program, { reloader: { ignoreCronJobs: false, ignoreJobs: false } }),
  );
  await deploy(context, program);
  await stage.apply(ownObjects);
  for (const app of jobs)
    await stage.kubectl(
      "-n",
      app,
      "annotate",
      "cronjob",
      app,
      `secret.reloader.stakater.com/reload=${app}`,
    );
  await reloaderHas(context, 1);
  await storeToken(context, "1");
  await expectToken(context, "1");
  await allReady(context);
  const started = async () =>
    (await jobsOf(context)).map((job) => qualifiedName(job).replace(/-.*/, "")).toSorted();
  const all = ["billing/billing", "billing/once", "billing/own", "paused/paused"];
  await context.eventually(
    "with the values of 0.7.0, each CronJob runs",
    all,
    started,
    waitSeconds,
  );
  await expectFindings(context, []);
}

async function update(context: Context): Promise<void> {
  const [program, pods] = [await render(), await podIds(context)];
  await context.stage.apply(await chartObjects(program));
  await deploy(context, program);
  await reloaderHas(context, 1);
  const account = "--as=system:serviceaccount:kube-system:reloader";
  checkEnd(context, await typed(context, `kubectl auth can-i create jobs -A ${account}`), 1, "no");
  await expectFindings(context, []);
  context.check("the pods of the applications", await podIds(context), pods);
}

async function changes(context: Context): Promise<void> {
  const before = (await jobsOf(context)).map(uidOf);
  const program = await render("green", "second");
  await storeToken(context, "2");
  await deploy(context, program);
  await expectToken(context, "2");
  await expectPassword(context, program);
  await expectVariable(context, "wiki", "COLOR", "green");
  await allReady(context);
  await setTheme(context, "dark");
  await expectVariable(context, "wiki", "THEME", "dark");
  await allReady(context);
  await expectFindings(context, []);
  context.check("no Job was created or repeated", (await jobsOf(context)).map(uidOf), before);
  const log = await inSystem(context, "logs", "deployment/reloader");
  context.check(
    "the errors of Reloader",
    log.split("\n").filter((line) => /level=error|forbidden/.test(line)),
    [],
  );
}

async function metadata(context: Context): Promise<void> {
  const pods = await podIds(context);
  await scaleReloader(context, 0);
  await context.stage.kubectl("-n", "shop", "label", "secret", "shop", "team=sales");
  await context.stage.kubectl("-n", "wiki", "annotate", "configmap", "theme", "team=docs");
  const secret = databaseSecretOf(await render("green", "second"));
  await applySecret(
    context,
    mergeJson(secret, { metadata: { labels: { team: "books" } } }) as ApiObject,
  );
  await scaleReloader(context, 1);
  await expectFindings(context, []);
  context.check("the pods of the applications", await podIds(context), pods);
}

async function outage(context: Context): Promise<void> {
  const program = await render("green", "third");
  await scaleReloader(context, 0);
  await storeToken(context, "3");
  await deploy(context, program);
  await setTheme(context, "blue");
  await scaleReloader(context, 1);
  const report = await expectFindings(context, servers.toSorted().map(restartOf));
  await expectToken(context, "2");
  const { output } = await typed(context, "hybrid status");
  context.measure(
    "the status",
    `\n${output
      .split("\n")
      .filter((line) => /shop|ledger|wiki|Secret/.test(line))
      .join("\n")}`,
  );
  const password = textAt(databaseSecretOf(program), "stringData", "password");
  const printed = output + JSON.stringify(report);
  context.check(
    "it prints no secret",
    [tokenPrefix, password].filter((text) => printed.includes(text)),
    [],
  );
  for (const app of servers) await restart(context, app);
  await expectToken(context, "3");
  await expectPassword(context, program);
  await expectVariable(context, "wiki", "THEME", "blue");
  await allReady(context);
  await expectFindings(context, []);
}

async function forced(context: Context): Promise<void> {
  await forceSynchronization(context, "3");
  await inSystem(context, "rollout", "restart", "deployment/reloader");
  await reloaderHas(context, 1);
  await expectFindings(context, []);
  for (const object of await chartObjects(await render()))
    await context.stage.client.delete(referenceTo(object));
  await context.eventually("pods of Reloader", [], () => reloaderPods(context), waitSeconds);
  await forceSynchronization(context, "4");
  const { platform } = await expectFindings(context, [], [restartOf("shop")]);
  context.check(
    "the row of Reloader",
    platform.find(({ name }) => name === "reloader")?.state,
    "missing",
  );
  await expectToken(context, "3");
}

async function powerFailure(context: Context): Promise<void> {
  const [node] = context.stage.nodes;
  const pods = await podIds(context);
  await setTheme(context, "grey");
  await node.kill();
  await node.start();
  for (const app of servers)
    await context.eventually(
      `${app} has restarted`,
      true,
      async () => (await restartsIn(context, app)) > 0,
      waitSeconds,
    );
  await allReady(context);
  await expectToken(context, "4");
  await expectFindings(context, []);
  context.check("the pods of the applications", await podIds(context), pods);
}

export const drills: readonly Drill<RealNodeStage>[] = [
  { name: "first day", description: "a secret arrives after its deployment", run: firstDay },
  { name: "update", description: "the update of Reloader restarts no application", run: update },
  {
    name: "changes",
    description:
      "a token, a password, a variable and a ConfigMap reach their pods, and start no job",
    run: changes,
  },
  {
    name: "metadata",
    description: "new labels and a restart of Reloader restart nothing, and are no finding",
    run: metadata,
  },
  {
    name: "outage",
    description: "the status names the changes that Reloader has missed, until its step has run",
    run: outage,
  },
  {
    name: "switched off",
    description: "a forced synchronization is a note only without Reloader",
    run: forced,
  },
  {
    name: "power failure",
    description: "restarted containers of old pods have the current values",
    run: powerFailure,
  },
];
