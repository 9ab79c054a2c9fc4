import { createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { listen } from "../../../../simulation/machineApi/server";
import { machineVendors } from "../../../../simulation/machineVendors";
import { Outages } from "../../../../simulation/outages";
import { retrySecondsVariable } from "../../../../simulation/plugins/providers/talos/request";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { prepareForLab, Owner, stack } from "../../harness/owner";
import { up } from "../../grounds/cluster/home";
import { startVendors } from "../../grounds/cluster/vendors";
import { checkEnd } from "../../harness/hybrid";

/** It is not contacted. A deployment refuses the domains of the documentation. */
const domain = "silent-node.test";
const tokens = {
  HCLOUD_TOKEN: "SilentNodeDrill".padEnd(64, "0"),
  PROXMOX_VE_API_TOKEN: "hybrid@pve!pulumi=00000000-0000-4000-8000-00000000f1c3",
};
const waiting = "waiting for Talos at";

const addressOf = ({ stage }: DrillContext): string | undefined =>
  machineVendors(stage.lab.world).flatMap((vendor) => vendor.machines())[0]?.addresses[0];

async function init(
  context: DrillContext,
  owner: Owner,
  ...options: readonly string[]
): Promise<void> {
  const args = ["init", "--defaults", "--domain", domain, "--email", `ops@${domain}`, ...options];
  checkEnd(context, await owner.hybrid(args, { variables: tokens }), 0);
}

/** Hetzner assigns the address during the run. */
async function silentServer(context: DrillContext, owner: Owner): Promise<void> {
  const running = owner.hybrid(up(true), { variables: { [retrySecondsVariable]: "60" } });
  while (addressOf(context) === undefined) {
    const early = await Promise.race([running, sleep(500)]);
    if (early) throw new Error(early.output);
  }
  const address = addressOf(context) ?? "";
  // On loopback, a closed port refuses. This one never answers, like a firewall that drops.
  const silent = createServer((socket) => socket.on("error", () => undefined));
  const listener = await listen(silent, address, 50000);
  const end = await running.finally(listener.close);
  const fix = "check that hybrid:network.adminCidrs";
  const texts = [
    `${waiting} ${address}: nothing answers`,
    `If it lasts three minutes, ${fix}`,
    "i/o timeout",
    `(${address}): nothing answers. Fix: ${fix}`,
  ];
  checkEnd(context, end, 1, ...texts);
  const output = end.output.slice(end.output.indexOf("deploying"));
  context.check(
    "repeated texts",
    texts.filter((text) => output.split(text).length > 2),
    [],
  );
  context.check("warnings", output.match(/warning: .*|\[advisory\].*/g), null);
  context.measure("its output", `\n${output}`);
}

async function run(context: DrillContext): Promise<void> {
  const { lab } = context.stage;
  const vendors = await startVendors(lab, {
    hetznerTokens: { [tokens.HCLOUD_TOKEN]: "read and write" },
    proxmoxTokens: [tokens.PROXMOX_VE_API_TOKEN],
    publicAddress: "5.6.7.8",
  });
  const outages = new Outages(lab.world);
  outages.begin({ kind: "operatorCutOff" });
  const destroy = async (owner: Owner, name = stack): Promise<void> => {
    checkEnd(context, await owner.hybrid(["destroy", "--confirm", name]), 0);
    context.check("no machine is left", addressOf(context), undefined);
  };
  try {
    await context.step("a server never answers", async () => {
      const owner = new Owner(context.stage, vendors.variables, "server");
      await init(context, owner, "--shape", "one-vps", "--stack", "server");
      prepareForLab(context, owner, "server");
      await silentServer(context, owner);
      await destroy(owner, "server");
    });
    const owner = new Owner(context.stage, vendors.variables);
    await context.step("a VM never answers, and is destroyed", async () => {
      await init(context, owner, "--shape", "one-vm", ...vendors.proxmoxOptions);
      prepareForLab(context, owner);
      checkEnd(context, await owner.hybrid(up(true)), 1, "nothing answers. Fix:", "proxmox.vlanId");
      await destroy(owner);
    });
    await context.step(
      "with another address, it answers late, and the deployment ends",
      async () => {
        const address = `${lab.networks.homePrefix}.77`;
        owner.edit((file) => {
          file.setIn(["config", "hybrid:nodes", 0, "address"], address);
        });
        const answer = (): void => {
          outages.endAll();
        };
        const variables = { [retrySecondsVariable]: "600" };
        const end = await owner.hybrid(up(true), { variables, at: { [waiting]: answer } });
        checkEnd(context, end, 0, `${waiting} ${address}`, "normal while a node boots", "deployed");
        context.measure("its output", `\n${end.output.slice(end.output.indexOf("deploying"))}`);
      },
    );
  } finally {
    vendors.close();
  }
}

export const silentNode: Declaration = {
  name: "silent-node",
  description:
    "the first node does not answer: 'hybrid up' prints its address, the cause and the settings to check",
  tools: ownerTools,
  run,
};
