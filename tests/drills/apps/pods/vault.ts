import { Connection } from "../../../../components/shared/kubernetes/connection";
import {
  accounts,
  breakGlassMount,
  clusterPort,
  vaultNamespace,
} from "../../../../components/vault/names";
import { restartOutdatedPods } from "../../../../components/vault/restart";
import { type JsonObject, objectAt, textAt } from "../../../../base/json";
import { settingsInput } from "../../../support/settings";
import { type ApiObject, isReady } from "../../../../lab/kubernetes/apiObject";
import { stepOf } from "../../harness/runbooks/page";
import {
  becomesReady,
  type Context,
  outcomeOfJob,
  type PodDrill,
  restartsIn,
} from "../../grounds/realNode/pods/podDrill";
import { vaultChartObjects } from "../../grounds/realNode/pods/vaultChart";
import { flavor, vaultImage, runAs } from "../../grounds/realNode/pods/vaultPod";
import { objectsIn, renderProgram } from "../../grounds/program";

const servers = "component=server";

/** The objects in the namespace of Vault, and those of its chart. */
async function render(keyNumber: number): Promise<readonly JsonObject[]> {
  const program = await renderProgram(
    settingsInput({ vault: { unseal: { by: "static", keyNumber } } }),
  );
  const [release] = program.releasesOf(flavor.chart.release);
  return [
    ...objectsIn([vaultNamespace], program.objectsOf("vault")),
    ...vaultChartObjects(objectAt(release, "values", "server")),
  ];
}

async function replicates(context: Context): Promise<void> {
  await becomesReady(context, vaultNamespace, 3);
  await context.eventually("pods that may fail", "1", () =>
    runAs(
      context,
      accounts.admin,
      `${stepOf("vault#peers")} | sed -n 's/^Failure Tolerance: *//p'`,
    ),
  );
}

async function initialize(context: Context): Promise<void> {
  const { stage } = context;
  await stage.apply(await render(1));
  const job = () => outcomeOfJob(context, vaultNamespace);
  await context.eventually("the initialization", "Complete", job);
  const path = `${breakGlassMount}/recovery-key`;
  const stored = await runAs(context, accounts.admin, `bao read -field=init ${path}`);
  const fields = stored.match(/recovery_keys_b64|root_token/g);
  context.check("the administrator reads the recovery key", fields, ["recovery_keys_b64"]);
  const refusal = await runAs(context, accounts.configuration, "echo logged in");
  context.check("another account as administrator", refusal.includes("not authorized"), true);
  await replicates(context);
  // A changed configuration replaces the Job, which then has no root token.
  await stage.kubectl("delete", "job", "--all", "-n", vaultNamespace);
  await stage.apply(await render(1));
  await context.eventually("a second run of the Job", "Complete", job);
  const logged = async (...options: readonly string[]): Promise<boolean> =>
    (await stage.kubectl("logs", "-n", vaultNamespace, "-l", servers, ...options)).includes(path);
  context.check(
    "the log has the read, but not in its last lines",
    [await logged("--tail=-1"), await logged()],
    [true, false],
  );
}

const nameOf = ({ metadata }: ApiObject): string => metadata.name;

/** Blocks the Raft port of a pod until it is deleted. */
async function cutOff({ stage }: Context, pod: ApiObject): Promise<void> {
  const script = `for net in /run/netns/*; do
    nsenter --net=$net ip address | grep -qF " ${textAt(pod, "status", "podIP")}/" || continue
    nsenter --net=$net iptables -A INPUT -p tcp --dport ${clusterPort} -j DROP
  done`;
  await stage.nodes[0].run("sh", "-ec", script);
}

async function rotateWithCutOffPod(context: Context): Promise<void> {
  const { stage } = context;
  const [active] = await stage.pods(vaultNamespace, "openbao-active=true");
  const [standby, cut] = await stage.pods(vaultNamespace, "openbao-active=false");
  if (!active || !standby || !cut) throw new Error("expected an active pod and two standbys");
  const pods = () => stage.pods(vaultNamespace, servers);
  const allowed = () =>
    stage.kubectl(
      "get",
      "pdb/openbao",
      "-n",
      vaultNamespace,
      "-o=jsonpath={.status.disruptionsAllowed}",
    );
  await context.eventually("allowed evictions", "1", allowed);
  await cutOff(context, cut);
  await runAs(context, accounts.admin, "true");
  await context.eventually("the pod that is cut off is not ready", [nameOf(cut)], async () =>
    (await pods()).filter((pod) => !isReady(pod)).map(nameOf),
  );
  await context.eventually("allowed evictions", "0", allowed);

  await stage.apply(await render(2));
  const api = Connection.fromKubeconfigFiles(stage.kubeconfigFile);
  await restartOutdatedPods(api, flavor);
  api.close();
  const createdAt = (pod: ApiObject): number =>
    Date.parse(textAt(pod, "metadata", "creationTimestamp"));
  const restarted = (await pods())
    .filter((pod) => createdAt(pod) > createdAt(active) + 10_000)
    .toSorted((one, other) => createdAt(one) - createdAt(other));
  context.check(
    "the order of the restarts",
    restarted.map(nameOf),
    [cut, standby, active].map(nameOf),
  );
}

export const vault: PodDrill = {
  name: "vault servers",
  description:
    "three OpenBao pods initialize, are ready only while they replicate, and rotate their key",
  images: [vaultImage],
  run: async (context) => {
    const { stage } = context;
    await context.step("the first start", () => initialize(context));
    await context.step("a new key, while a pod is cut off", () => rotateWithCutOffPod(context));
    await context.step("all pods restart without the first key", async () => {
      await stage.apply(await render(3));
      await stage.kubectl(...stepOf("vault#restart-all").split(" ").slice(1));
      await replicates(context);
      context.check("crashed containers", await restartsIn(context, vaultNamespace), 0);
    });
  },
};
