import path from "node:path";
import { charts } from "../../../../catalog";
import { root } from "../../../../base/root";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import {
  burnHome,
  deployFirst,
  type Estate,
  initStack,
  restoreAtNewHome,
  withEstate,
} from "../../grounds/cluster/estate";
import { up } from "../../grounds/cluster/home";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { deployedValues, renderChart } from "../../harness/charts";
import { backupTools, type Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { checkEnd, fails, requireEnd } from "../../harness/hybrid";
import { SealingController } from "./controller";
import { backUpObjects } from "./objectBackup";
import { Sealing } from "./sealing";

interface Scenario {
  readonly estate: Estate;
  readonly context: DrillContext;
  readonly controller: SealingController;
  readonly sealing: Sealing;
}

/** The manifest of `files/login` by its password. Each has another key. */
type SealedFiles = Map<string, string>;

const [login, web] = ["files/login", "tenant-alice/web"];
const waitSeconds = 90;

const expectPassword = ({ context, sealing }: Scenario, password: string): Promise<void> =>
  context.eventually(
    `the owner's Secret has "${password}"`,
    password,
    () => sealing.valueOf(login, "password"),
    waitSeconds,
  );

const expectToken = ({ context, sealing }: Scenario, token: string): Promise<void> =>
  context.eventually(
    `the tenant's Secret has "${token}"`,
    token,
    () => sealing.valueOf(web, "token"),
    waitSeconds,
  );

const expectUnopened = (
  { context, sealing }: Scenario,
  ...names: readonly string[]
): Promise<void> =>
  context.eventually(
    "the SealedSecrets that do not open",
    names,
    () => sealing.unopened(),
    waitSeconds,
  );

async function expectKeys(
  { context, controller, sealing }: Scenario,
  count: number,
): Promise<void> {
  await sealing.type(sealing.step("certificate"));
  const certificate = sealing.read("sealing.crt").trim();
  await context.eventually(
    "the controller offers the certificate of the stack file",
    certificate,
    () => controller.certificate(),
    waitSeconds,
  );
  context.check("the keys in the cluster", await sealing.keyCount(), count);
}

async function expectAllOpen(scenario: Scenario, files: SealedFiles): Promise<void> {
  for (const [password, manifest] of files) {
    await scenario.sealing.apply(manifest);
    await expectPassword(scenario, password);
  }
}

async function restart({ context, controller, sealing }: Scenario): Promise<void> {
  const before = controller.pod;
  await sealing.type(sealing.step("restart"));
  await context.eventually(
    "the controller has restarted",
    true,
    () => ![before, ""].includes(controller.pod),
    waitSeconds,
  );
}

async function firstDays(scenario: Scenario, files: SealedFiles): Promise<void> {
  const { context, controller, sealing } = scenario;
  await expectKeys(scenario, 1);
  await sealing.type("kubectl create namespace files");
  await expectAllOpen(scenario, files);
  await context.eventually("the tenant's quota is counted", true, () => sealing.recountQuota());
  await sealing.apply(await sealing.sealForTenant("first"));
  await expectToken(scenario, "first");
  await sealing.apply(await sealing.sealForTenant("changed"));
  await expectToken(scenario, "changed");

  const scale = "kubectl -n kube-system scale deployment sealed-secrets-controller --replicas";
  await sealing.type(`${scale} 0`);
  await context.eventually("the controller is switched off", "", () => controller.pod, waitSeconds);
  await sealing.apply(await sealing.sealForTenant("before the rotation"));
  checkEnd(context, await sealing.attempt("hybrid status"), 1, "sealed-secrets");
  await expectToken(scenario, "changed");
  await sealing.type(`${scale} 1`);
  await expectToken(scenario, "before the rotation");
  await expectKeys(scenario, 1);
}

async function rotate(scenario: Scenario, files: SealedFiles): Promise<void> {
  const { context, sealing } = scenario;
  await sealing.type(sealing.step("rotate"));
  checkEnd(context, await sealing.attempt("hybrid secret retire --yes"), 1, "first run 'hybrid up");
  requireEnd(context, await sealing.owner.hybrid(up(true)), 0);
  await expectKeys(scenario, 2);
  files.set("second key", await sealing.sealForOwner("second key"));
  await expectAllOpen(scenario, new Map([...files].toReversed()));
}

async function rotateToOwnPair(scenario: Scenario, files: SealedFiles): Promise<void> {
  const { context, sealing } = scenario;
  const deploy = () => sealing.owner.hybrid(up(true));
  await sealing.type(
    "openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=own -keyout tls.key -out tls.crt",
  );
  await sealing.type("hybrid secret set sealingCertificate --from-file tls.crt");
  checkEnd(
    context,
    await deploy(),
    fails,
    "expected the certificate of a key in sealingPrivateKey",
  );
  await sealing.type("pulumi config set --secret hybrid:sealingPrivateKey <tls.key");
  const refused = await deploy();
  context.measure("the refusal", `\n${refused.output}`);
  checkEnd(context, refused, fails, "lacks the cluster's current key");
  await sealing.type(sealing.step("add-keys"));
  await sealing.type(sealing.step("own-pair"));
  requireEnd(context, await deploy(), 0);
  await expectKeys(scenario, 3);
  files.set("third key", await sealing.sealForOwner("third key"));
  await expectAllOpen(scenario, new Map([...files].toReversed()));
}

async function restore(scenario: Scenario, files: SealedFiles): Promise<void> {
  const { context, estate, sealing } = scenario;
  burnHome(estate);
  const end = await restoreAtNewHome(estate, sealing.owner);
  context.measure("its output", `\n${end.output}`);
  requireEnd(context, end, 0, "main: restored");
  await expectToken(scenario, "before the rotation");
  await expectKeys(scenario, 3);
  context.check(
    "the owner's Secret in the new cluster",
    await sealing.valueOf(login, "password"),
    "",
  );
  await sealing.type("kubectl get namespace files || kubectl create namespace files");
  await expectAllOpen(scenario, files);
}

async function retire(scenario: Scenario, files: SealedFiles): Promise<void> {
  const { context, sealing } = scenario;
  const declined = await sealing.attempt(sealing.step("retire"), {}, "no\n");
  context.measure("the question", `\n${declined.output}`);
  checkEnd(context, declined, 1, `  ${web}\n`, "nothing was changed");
  context.check("it lists what the current key has sealed", declined.output.includes(login), false);
  await sealing.type(sealing.step("retire"), {}, "yes\n");
  requireEnd(context, await sealing.owner.hybrid(up(true)), 0, "retires the former keys");
  await restart(scenario);
  await expectKeys(scenario, 1);
  await sealing.apply(files.get("second key") ?? "");
  await expectUnopened(scenario, login, web);
  const status = await sealing.attempt("hybrid status");
  context.measure("the status", `\n${status.output}`);
  checkEnd(
    context,
    status,
    fails,
    `SealedSecret ${login}: it does not open`,
    `SealedSecret ${web} (tenant): it does not open`,
  );

  for (const [NAMESPACE = "", NAME = ""] of [login, web].map((name) => name.split("/"))) {
    await sealing.type(sealing.step("seal-again"), { NAMESPACE, NAME });
    await sealing.apply(sealing.read("sealed.new.yaml"));
  }
  await expectUnopened(scenario);
  await sealing.type("kubectl -n tenant-alice delete secret web");
  await expectToken(scenario, "before the rotation");
  context.check(
    "the status names a SealedSecret",
    (await sealing.attempt("hybrid status")).output.includes("SealedSecret"),
    false,
  );
}

/** The objects of the chart in the controller's module, with the values that the program has deployed. */
async function chartObjects(sealing: Sealing): Promise<readonly ApiObject[]> {
  const chart = charts.sealedSecrets;
  const values = deployedValues(await sealing.type("pulumi stack export"), chart.chart);
  const directory = path.join(root, ".tools", "charts", "sealed-secrets");
  return renderChart(chart, directory, values, "--include-crds");
}

async function run(context: DrillContext, estate: Estate): Promise<void> {
  const sealing = new Sealing(context, estate.newLaptop());
  const files: SealedFiles = new Map();
  await context.step("a secret is sealed before its cluster exists", async () => {
    const sections = { admission: {}, tenants: [{ name: "alice", memoryGiB: 1 }] };
    await initStack(estate, sealing.owner, { shape: "one-vm", sections });
    files.set("first key", await sealing.sealForOwner("first key"));
    await deployFirst(estate, sealing.owner);
  });
  const controller = new SealingController(context.stage.lab, await chartObjects(sealing));
  try {
    const first = { estate, context, controller, sealing };
    await context.step("secrets open, change, and wait for a controller that is off", () =>
      firstDays(first, files),
    );
    await context.step("the only backup of the tenant's objects", () =>
      backUpObjects(estate, sealing.owner),
    );
    await context.step("a rotation", () => rotate(first, files));
    await context.step("a rotation to an own pair, with two mistakes", () =>
      rotateToOwnPair(first, files),
    );
    const restored = { ...first, sealing: new Sealing(context, estate.newLaptop()) };
    await context.step("laptop and cluster are restored from the sheet", () =>
      restore(restored, files),
    );
    await context.step("the former keys are retired", () => retire(restored, files));
  } finally {
    await controller.stop();
  }
}

export const sealedSecrets: Declaration = {
  name: "sealed-secrets",
  description:
    "the real controller opens a tenant's secret after two rotations and a restore; former keys are retired",
  tools: [...backupTools, "sealed-secrets"],
  missing: () =>
    missingPrerequisites({ commands: { age: "age", curl: "curl", jq: "jq", openssl: "openssl" } }),
  run: (context) => withEstate(context, (estate) => run(context, estate)),
};
