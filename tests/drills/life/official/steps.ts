import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { defaultVersions } from "../../../../catalog/images";
import { shapes } from "../../../../cli/deploy/interview/questions";
import { outcomeOf, type Report, subjectsOf } from "../../../../cli/health/status/report";
import { readHardware } from "../../../../components/talosNode/machines/own/hardware";
import { seconds, until } from "../../grounds/daemons/command";
import { readyTimeoutSeconds } from "../../grounds/daemons/timeouts";
import {
  addressesIn,
  blocksOf,
  deploy,
  describeCluster,
  firstLogin,
  statusOf,
} from "../../grounds/gettingStarted";
import { lease } from "../../grounds/qemu/router";
import { logIn } from "../../grounds/realNode/ready-made/homeAssistant";
import { bearer, Visitor } from "../../grounds/realNode/ready-made/visitor";
import type { DrillContext, Interruptible } from "../../harness/drill";
import { checkEnd, requireEnd } from "../../harness/hybrid";
import { stack } from "../../harness/owner";
import { type Choices, withChoices } from "./choices";
import { isoUrl } from "./iso";
import { diskSerial, type Machine, machineMemoryGiB } from "./machine";
import type { Workstation } from "./workstation";

export interface Home extends Interruptible, Choices {
  readonly machine: Machine;
  readonly owner: Workstation;
  /** A Git repository with the files of this checkout. */
  readonly clone: string;
}

type Context = DrillContext<Home>;

/** What docs/start/machines.md changes in the table of Getting started. */
const answers = {
  "Which shape": `choose "${shapes.machine[0]}"`,
  "Address of the Proxmox host": undefined,
  "Does the host print the same fingerprint": undefined,
  "Proxmox API token": undefined,
  "Address that the screen of the machine shows": lease.address,
  "To erase this data": "erase",
  "Your e-mail address": "me@drill.test",
};

/** What is not healthy. The issuers cannot reach Let's Encrypt. */
export const faultsIn = (report: Report): readonly string[] => [
  ...subjectsOf(report)
    .filter(
      ({ name, state }) => outcomeOf(state) !== "success" && !name.startsWith("ClusterIssuer "),
    )
    .map(({ name, state, problems }) => `${name} is ${state}: ${problems[0]?.cause}`),
  ...report.unread,
];

const eventually = (
  context: Context,
  what: string,
  expected: unknown,
  look: () => Promise<unknown>,
): Promise<void> =>
  context.eventually(what, expected, () => seconds(10).then(look), readyTimeoutSeconds);

async function boot(context: Context): Promise<void> {
  const { machine } = context.stage;
  await machine.powerOn(machineMemoryGiB(context.stage));
  const versionOf = async (): Promise<string> => {
    const found = await readHardware(lease.address);
    if ("cause" in found) return found.cause;
    return found.disks.some(({ serial }) => serial === diskSerial) ? found.talosVersion : "no disk";
  };
  const isUp = async (): Promise<boolean> =>
    !machine.isRunning || /^v\d/.test(await seconds(3).then(versionOf));
  await until(isUp, readyTimeoutSeconds);
  if (!machine.isRunning) throw new Error(`QEMU has ended:\n${machine.console().slice(-1_000)}`);
  await context.eventually("Talos in maintenance mode", context.stage.talosVersion, versionOf, 0);
}

async function describe(context: Context): Promise<void> {
  const { owner } = context.stage;
  const output = await describeCluster(context, owner, answers);
  context.check("it names the drill's image", output.includes(isoUrl(defaultVersions.talos)), true);
  const file = path.join(owner.project, `Pulumi.${stack}.yaml`);
  writeFileSync(file, withChoices(readFileSync(file, "utf8"), context.stage));
}

async function isHealthy(context: Context): Promise<void> {
  const { owner, apps } = context.stage;
  await eventually(context, "faults in 'hybrid status'", [], async () =>
    faultsIn(await statusOf(owner)),
  );
  const addresses = await addressesIn(owner);
  for (const name of apps) {
    const url = addresses[name]?.find((one) => one.startsWith("http://")) ?? "no address";
    await eventually(context, `${name} answers at ${url}`, true, async () => {
      const status = await Visitor.at(url).statusOf("/");
      return status < 500 || status;
    });
  }
}

async function open(context: Context, address: string): Promise<void> {
  const { user, password } = await firstLogin(context, context.stage.owner, address);
  const browser = Visitor.at(address);
  await eventually(context, "its first page", 200, () => browser.statusOf("/manifest.json"));
  context.check("a wrong password", await logIn(browser, user, "admin"), "invalid_auth");
  const headers = bearer(await logIn(browser, user, password));
  context.check("the printed password", await browser.statusOf("/api/", { headers }), 200);
}

async function reboot(context: Context): Promise<void> {
  const talosctl = async (args: string): Promise<string> => {
    const end = await context.stage.owner.shell(`talosctl -n ${lease.address} ${args}`);
    requireEnd(context, end, 0);
    return end.stdout;
  };
  const bootId = "read /proc/sys/kernel/random/boot_id";
  const before = await talosctl(bootId);
  context.stage.machine.removeStick();
  await talosctl("reboot");
  context.check("the kernel has started again", (await talosctl(bootId)) !== before, true);
}

export async function followGettingStarted(context: Context): Promise<void> {
  const { owner, clone } = context.stage;
  await context.step("boot the USB stick", () => boot(context));
  await context.step("install", async () => {
    requireEnd(context, await owner.shell(blocksOf("sh")[0] ?? "false", clone), 0);
  });
  await context.step("hybrid init", () => describe(context));
  const { address } = await context.step("hybrid up", () => deploy(context, owner));
  await context.step("log in", () => open(context, address));
  await context.step("hybrid status", () => isHealthy(context));
  await context.step("reboot", () => reboot(context));
  await context.step("log in again", () => open(context, address));
  await context.step("the status after the reboot", () => isHealthy(context));
  await context.step("hybrid verify", async () => {
    checkEnd(context, await owner.hybrid(["verify"]), 0);
  });
}
