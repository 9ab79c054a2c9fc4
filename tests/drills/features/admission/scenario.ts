import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { type JsonObject, textAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import {
  agree,
  burnHome,
  deployFirst,
  type Estate,
  initStack,
  restoreAtNewHome,
  withEstate,
} from "../../grounds/cluster/estate";
import { chartDirectory, useChartOfModule } from "../../grounds/cluster/gatekeeperChart";
import { up } from "../../grounds/cluster/home";
import { withRelease } from "../../grounds/cluster/release";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { backupTools, type Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { checkEnd, requireEnd } from "../../harness/hybrid";
import { stack, type Typed } from "../../harness/owner";
import { releaseCommits } from "../../harness/releaseSources";
import { gatekeeper } from "../../../../platform/features/admission/chart";
import { manualBlock, OwnerShell, type Verdict } from "./ownerShell";
import { RealGatekeeper } from "./realGatekeeper";
import {
  allowedImage,
  createFaultyDeployment,
  foreignImage,
  foreignPod,
  missingTeam,
  ordinaryPod,
  podWithoutTeam,
  podWithPassword,
  privilegedLabel,
  teamConstraint,
  teamTemplate,
} from "./requests";

interface Scenario {
  readonly estate: Estate;
  readonly context: DrillContext;
  readonly real: RealGatekeeper;
  readonly shell: OwnerShell;
}

const choice = { shape: "one-vm", sections: { admission: { gatekeeper: true } } };
const newStack = "next";
const waitSeconds = 150;

const credential = "has a credential in variable DB_PASSWORD";
const foreign = `image ${foreignImage}: expected one of`;
const ofPolicy = "ValidatingAdmissionPolicy";

const startsToEnforce = ({ output }: Typed): boolean => /starts\s+to\s+enforce/.test(output);

async function installDeployed({ real, shell }: Scenario): Promise<void> {
  await real.install(await shell.deployedValues());
}

/** Applies the example, and waits until it refuses in a namespace of the owner. */
async function followManual({ shell }: Scenario): Promise<void> {
  await shell.type("kubectl create namespace teams");
  await shell.applyExample();
  await awaitConstraint(shell);
}

const awaitConstraint = (shell: OwnerShell): Promise<void> =>
  shell.awaitVerdict("a foreign image in teams", `${foreignPod} -n teams`, foreign, "refused");

async function checkDefault({ shell }: Scenario, verdict: Verdict): Promise<void> {
  await shell.awaitVerdict("a literal password in default", podWithPassword, credential, verdict);
  await shell.check("the label privileged on default", privilegedLabel, "is privileged", verdict);
  const ofWebhook = verdict === "refused" ? verdict : "accepted";
  await shell.check("a foreign image in default", foreignPod, foreign, ofWebhook);
  await shell.check("an ordinary pod in default", ordinaryPod, ofPolicy, "accepted");
  await shell.check(
    "a literal password in teams",
    `${podWithPassword} -n teams`,
    credential,
    "refused",
  );
}

/** Restarts the Deployment `web`. Kubernetes creates its pods, so nothing may refuse them. */
async function checkNewPod({ context, shell }: Scenario, verdict: Verdict): Promise<void> {
  const podsOfWeb = "kubectl get pods --selector app=web --output name";
  const rollout = `kubectl rollout status deployment web --timeout ${waitSeconds}s`;
  await shell.type(rollout);
  const before = (await shell.type(podsOfWeb)).split("\n").filter(Boolean);
  await shell.check("a restart", "kubectl rollout restart deployment web", credential, verdict);
  await shell.type(rollout);
  const after = (await shell.type(podsOfWeb)).split("\n").filter(Boolean);
  context.check("new pods", after.filter((pod) => !before.includes(pod)).length, 1);
}

async function applyTeamRule({ shell }: Scenario, asksForPolicy?: true): Promise<void> {
  await shell.apply(teamTemplate(asksForPolicy));
  await shell.type(
    "kubectl wait --for=jsonpath='{.status.created}'=true constrainttemplate/needsteam",
  );
  await shell.apply(teamConstraint(asksForPolicy && "vap.k8s.io"));
}

const awaitGenerated = ({ context, shell }: Scenario, count: number): Promise<void> =>
  context.eventually(
    `Gatekeeper has ${count} generated policies and bindings`,
    count,
    () => shell.generatedCount(),
    waitSeconds,
  );

async function deployRelease(scenario: Scenario): Promise<void> {
  const { context, estate, shell } = scenario;
  await withRelease(context.stage, releaseCommits["0.7.0"], async (sources) => {
    shell.owner.install(sources);
    await initStack(estate, shell.owner, choice);
    await deployFirst(estate, shell.owner);
  });
  await installDeployed(scenario);
  await followManual(scenario);
  await checkDefault(scenario, "accepted");
  await shell.type(createFaultyDeployment);
  await applyTeamRule(scenario);
  await awaitGenerated(scenario, 2);
}

/** `hybrid up` names the Deployment `web`, and deploys nothing. */
async function checkStop(scenario: Scenario): Promise<void> {
  const { context, shell } = scenario;
  const audit = async (): Promise<boolean> =>
    /^default\/web: .*expected one of/m.test(await shell.type(manualBlock("violations[*]")));
  await context.eventually("the audit reports the Deployment", true, audit, waitSeconds);
  const end = await shell.owner.hybrid(up(true));
  context.measure("its output", `\n${end.output}`);
  checkEnd(context, end, 1, "Deployment default/web", credential, foreign, "Nothing was deployed");
  context.check("it names a pod of the Deployment", end.output.includes("Pod default/"), false);
}

/** The audit of 0.7.0 records 20 violations, which the platform's own pods fill. That is not taken for "none". */
async function checkStopAtIncompleteAudit({ context, shell }: Scenario): Promise<void> {
  const totals = "kubectl get constraints --output jsonpath='{.items[*].status.totalViolations}'";
  const isIncomplete = async (): Promise<boolean> =>
    (await shell.type(totals)).split(" ").some((total) => Number(total) > 20);
  await context.eventually("the audit has over 20 violations", true, isIncomplete, waitSeconds);
  const end = await shell.owner.hybrid(up(true));
  context.measure("its output", `\n${end.output}`);
  checkEnd(context, end, 1);
  const namesCauseAndFix = /lists\s+only\s+20\s+of.*reservedNamespaces\s+warn/s.test(end.output);
  context.check("it names the incomplete audit, and the setting", namesCauseAndFix, true);
}

async function update(scenario: Scenario): Promise<void> {
  const { context, shell } = scenario;
  shell.owner.install(root);
  useChartOfModule(shell.owner);
  await checkStopAtIncompleteAudit(scenario);
  await checkDefault(scenario, "accepted");
  await shell.type(manualBlock("reservedNamespaces warn"));
  requireEnd(context, await shell.owner.hybrid(up(true)), 0);
  await installDeployed(scenario);
  await awaitGenerated(scenario, 0);
  await shell.awaitVerdict("a pod without a team", podWithoutTeam, missingTeam, "refused");
  await shell.type("kubectl delete needsteam pods-need-team");
  await checkDefault(scenario, "warned");
  await checkNewPod(scenario, "warned");
  // The backup then has a stack file that enforces, and a state that does not.
  shell.owner.edit((file) => {
    file.deleteIn(["config", "hybrid:admission", "reservedNamespaces"]);
  });
  requireEnd(context, await shell.owner.hybrid(["state", "backup"]), 0);
}

async function restore(scenario: Scenario): Promise<void> {
  const { context, estate, real, shell } = scenario;
  await real.stop();
  burnHome(estate);
  requireEnd(context, await restoreAtNewHome(estate, shell.owner), 0, `${stack}: restored`);
  await installDeployed(scenario);
  await followManual(scenario);
  await checkDefault(scenario, "warned");
  await shell.check("the former Deployment", createFaultyDeployment, credential, "warned");
}

async function enforce(scenario: Scenario): Promise<void> {
  const { context, shell } = scenario;
  await checkStop(scenario);
  await shell.type("kubectl delete deployment web --cascade=foreground");
  const end = await shell.owner.hybrid(up(true));
  requireEnd(context, end, 0);
  context.check("it reports the start", startsToEnforce(end), true);
  await installDeployed(scenario);
  await awaitConstraint(shell);
  await checkDefault(scenario, "refused");
}

async function restoreEnforcing(scenario: Scenario): Promise<void> {
  const { context, estate, real, shell } = scenario;
  await real.stop();
  burnHome(estate);
  requireEnd(context, await restoreAtNewHome(estate, shell.owner), 0, `${stack}: restored`);
  await shell.awaitVerdict("a password in default", podWithPassword, credential, "refused");
}

async function deployNew(scenario: Scenario): Promise<void> {
  const { context, estate, real, shell } = scenario;
  await real.stop();
  // The lab runs one cluster at a time.
  burnHome(estate);
  await initStack(estate, shell.owner, { ...choice, name: newStack });
  const end = await shell.owner.hybrid([...up(true), "--stack", newStack]);
  requireEnd(context, end, 0);
  context.check("it checks existing objects", startsToEnforce(end), false);
  await installDeployed(scenario);
  await followManual(scenario);
  await checkDefault(scenario, "refused");
  await shell.type("kubectl create namespace dns");
  await shell.type("kubectl wait --for=create serviceaccount/default --namespace dns");
  for (const [namespace, verdict] of [
    ["dns", "refused"],
    ["local-path-storage", "accepted"],
  ] as const) {
    await shell.check(
      `a password in ${namespace}`,
      `${podWithPassword} -n ${namespace}`,
      credential,
      verdict,
    );
    await shell.check(
      `a foreign image in ${namespace}`,
      `${foreignPod} -n ${namespace}`,
      foreign,
      verdict,
    );
  }
  const deployment = `kubectl create deployment web --image=${foreignImage} --dry-run=server`;
  await shell.check("a Deployment with a foreign image", deployment, foreign, "refused");
}

async function changeAndRestart(scenario: Scenario): Promise<void> {
  const { context, real, shell } = scenario;
  await applyTeamRule(scenario);
  await shell.awaitVerdict("a pod without a team", podWithoutTeam, missingTeam, "refused");
  await shell.type(
    "sed -i 's|ghcr.io/me/, |example.org/me/, |' rules/constraint.yaml\nkubectl apply -f rules/constraint.yaml",
  );
  const former = `image ${allowedImage}: expected one of`;
  await shell.awaitVerdict("the image that is now allowed", foreignPod, foreign, "accepted");
  await shell.check("the image that was allowed", ordinaryPod, former, "refused");

  await real.stop();
  await shell.check(
    "without Gatekeeper, a pod that breaks both constraints",
    podWithoutTeam,
    missingTeam,
    "accepted",
  );
  await shell.check(
    "without Gatekeeper, a namespace",
    "kubectl create namespace own",
    ofPolicy,
    "accepted",
  );
  await shell.check("without Gatekeeper, a password", podWithPassword, credential, "refused");
  await real.start();
  await shell.awaitVerdict("after its restart, that image", ordinaryPod, former, "refused");
  context.check("policies that it has generated", await shell.generatedCount(), 0);
}

async function switchOff(scenario: Scenario): Promise<void> {
  const { context, real, shell } = scenario;
  await applyTeamRule(scenario, true);
  await awaitGenerated(scenario, 2);
  const generated = await shell.type(
    "kubectl get validatingadmissionpolicy/gatekeeper-needsteam --output yaml",
  );
  context.check("requests that the chart's rights do not allow", real.missingRights(), []);
  await real.uninstall();
  await shell.awaitVerdict(
    "without the chart, a pod without a team",
    podWithoutTeam,
    missingTeam,
    "refused",
  );
  shell.owner.edit((file) => {
    file.deleteIn(["config", "hybrid:admission", "gatekeeper"]);
  }, newStack);
  const end = await shell.owner.hybrid([...up(false), "--stack", newStack], {
    isTerminal: true,
    at: agree,
  });
  context.measure("its output", `\n${end.output}`);
  requireEnd(context, end, 0, "deleted the policies that Gatekeeper has left");
  await awaitGenerated(scenario, 0);
  await shell.awaitVerdict("a pod without a team", podWithoutTeam, missingTeam, "accepted");
  await shell.check("a password in default", podWithPassword, credential, "refused");
  await shell.check(
    "a password in the kept namespace",
    `${podWithPassword} -n ${gatekeeper.namespace}`,
    credential,
    "refused",
  );
  const kept = await shell.type("kubectl get constraints --output name");
  context.check("constraints that stay", kept.trim().split("\n").length, 2);

  await shell.type("kubectl create --filename -", generated);
  await shell.type(manualBlock("grep /gatekeeper-"));
  context.check("policies after the manual's command", await shell.generatedCount(), 0);
}

async function run(context: DrillContext, estate: Estate): Promise<void> {
  const chart = parse(readFileSync(path.join(chartDirectory, "Chart.yaml"), "utf8")) as JsonObject;
  context.check("version of the chart in the module", textAt(chart, "version"), gatekeeper.version);
  const real = new RealGatekeeper(context);
  const onNewLaptop = (name: string): Scenario => ({
    estate,
    context,
    real,
    shell: new OwnerShell(context, estate.newLaptop(), name),
  });
  try {
    const older = onNewLaptop(stack);
    await context.step("0.7.0 skips default, and generates a policy", () => deployRelease(older));
    await context.step("the update stops, until the owner sets warn", () => update(older));
    const restored = onNewLaptop(stack);
    await context.step("a restore does not start to enforce", () => restore(restored));
    await context.step("a deployment does, without the Deployment web", () => enforce(restored));
    await context.step("a restore keeps that", () => restoreEnforcing(onNewLaptop(stack)));
    const next = onNewLaptop(newStack);
    await context.step("a new cluster refuses at once", () => deployNew(next));
    await context.step("a constraint changes, and Gatekeeper restarts", () =>
      changeAndRestart(next),
    );
    await context.step("Gatekeeper is switched off", () => switchOff(next));
  } finally {
    await real.stop();
  }
}

export const gatekeeperDrill: Declaration = {
  name: "gatekeeper",
  description:
    "the real Gatekeeper follows the manual, and leaves no policy; a deployment names the violators before default refuses",
  tools: [...backupTools, "gatekeeper"],
  missing: () => missingPrerequisites({ commands: { age: "age" } }),
  run: (context) => withEstate(context, (estate) => run(context, estate)),
};
