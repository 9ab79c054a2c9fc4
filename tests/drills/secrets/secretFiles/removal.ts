import { writeFileSync } from "node:fs";
import path from "node:path";
import { namespaceOf } from "../../../../cli/stack/cluster/objects";
import { passphraseFile } from "../../../../cli/stack/passphrase";
import { secretFilesSource } from "../../../../platform/apps/components/secretFiles";
import { vaultNamespace } from "../../../../components/vault/names";
import { deployFirst, type Estate, initStack, objectsOf } from "../../grounds/cluster/estate";
import { up } from "../../grounds/cluster/home";
import { checkEnd, fails, requireEnd } from "../../harness/hybrid";
import { stack, type Typed } from "../../harness/owner";

/* "Remove the driver" of docs/applications/secrets.md with the real commands, on simulated pods. */

const shop = { name: "shop", image: "ghcr.io/me/shop:1.0.0", user: 1_000 };
const secretFiles = { "/run/token": { vault: "token" } };

/** No state knows it. Its finalizer keeps it terminating. */
const otherPod = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "report", namespace: "own", finalizers: ["example.org/drill"] },
  spec: {
    containers: [{ name: "report", image: shop.image }],
    volumes: [{ name: "secrets", csi: secretFilesSource }],
  },
};

export async function removeDriver(estate: Estate): Promise<void> {
  const { context } = estate;
  const owner = estate.newLaptop();
  const PULUMI_CONFIG_PASSPHRASE_FILE = passphraseFile(owner.project, stack);
  const type = (commands: string, input?: string): Promise<Typed> =>
    owner.shell(commands, { PULUMI_CONFIG_PASSPHRASE_FILE }, input);
  const deploy = (): Promise<Typed> => owner.hybrid(up(true));
  const switchOff = () => owner.edit((file) => file.deleteIn(["config", "hybrid:vault", "csi"]));
  const daemonSetCount = async (): Promise<number> =>
    (await objectsOf(owner, "DaemonSet", "apps/v1")).filter(
      (daemonSet) => namespaceOf(daemonSet) === vaultNamespace,
    ).length;
  const changeable = async (): Promise<string> =>
    (
      await type(
        "kubectl get -n shop deployment/shop namespace/vault -o=jsonpath={..generation}{..labels}",
      )
    ).output;

  await context.step("an application and another pod mount secret files", async () => {
    const sections = { vault: { csi: true }, apps: [{ ...shop, secretFiles }] };
    await initStack(estate, owner, { shape: "one-vm", sections });
    await deployFirst(estate, owner);
    requireEnd(context, await type("kubectl create namespace own"), 0);
    await context.eventually(
      "the other pod is created",
      "pod/report created\n",
      async () => (await type("kubectl create -f -", JSON.stringify(otherPod))).stdout,
      30,
    );
    context.check("the DaemonSets of driver and provider", await daemonSetCount(), 2);
  });

  await context.step("secretFiles and the driver are removed together", async () => {
    const before = await changeable();
    owner.edit((file) => file.deleteIn(["config", "hybrid:apps", 0, "secretFiles"]));
    switchOff();
    const refused = await deploy();
    context.measure("the refusal", `\n${refused.output}`);
    checkEnd(context, refused, fails, "would never end: own/report, shop/shop-");
    const plain = await type(`pulumi up --yes --skip-preview --stack ${stack}`);
    checkEnd(context, plain, fails, "would never end: own/report, shop/shop-");
    context.check("the application and the namespace of Vault", await changeable(), before);
    const [fix = "false"] = /pulumi config set .*/.exec(refused.output) ?? [];
    requireEnd(context, await type(fix), 0);
    requireEnd(context, await deploy(), 0);
    context.check("the fix has deployed the application", (await changeable()) !== before, true);
  });

  await context.step("the driver is removed after its last pod", async () => {
    requireEnd(context, await type("kubectl -n own delete pod report --wait=false"), 0);
    switchOff();
    checkEnd(context, await deploy(), fails, "would never end: own/report (terminating)\n");
    const release = `kubectl -n own patch pod report --patch '{"metadata": {"finalizers": null}}'`;
    requireEnd(context, await type(release), 0);
    const guarded = await deploy();
    checkEnd(context, guarded, fails, "Plan guard: REFUSED", "deletes a Helm release");
    const [override = ""] = /^ {2}- resource[^]*expires: .*/m.exec(guarded.output) ?? [];
    // The printed day ends at midnight.
    const accepted = override.replace('""', "it has no user").replace(/\d{4}(?=-\d\d-)/, "2999");
    writeFileSync(path.join(owner.project, "plan-guard.yaml"), accepted);
    requireEnd(context, await deploy(), 0);
    await context.eventually("the DaemonSets of driver and provider", 0, daemonSetCount, 30);
  });
}
