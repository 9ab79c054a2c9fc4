import path from "node:path";
import { messageOf } from "../../../base/messageOf";
import { powerEvents } from "../../../simulation/powerLog";
import { etcdEvents, recordsOf } from "../../../simulation/talos/records";
import type { Variables } from "../harness/runbooks/runCommands";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { Terminal } from "../grounds/cluster/terminal";

/** Shifts the clock of the program, the plugins and the commands. The API servers keep the real one. */
const daysLater = (days: number): Variables => ({
  NODE_OPTIONS: `--require ${JSON.stringify(path.join(__dirname, "shiftedClock.js"))}`,
  CLOCK_SHIFT_DAYS: String(days),
});

const outputs = ["kubeconfig of the stack", "talosconfig of the stack"];
const files = ["file kubeconfig", "file talosconfig"];

/** The client certificates for which `hybrid doctor` reports a problem. */
async function due(
  context: DrillContext,
  terminal: Terminal,
  clock: Variables = {},
): Promise<readonly string[]> {
  const report = await terminal.run("renew#dates", clock).catch(messageOf);
  const lines = report
    .split("\n")
    .filter((line) => /(until|expired on) \d{4}-\d\d-\d\d/.test(line));
  context.check("'hybrid doctor' shows six dates", lines.length === 6 ? "" : report, "");
  return [...outputs, ...files].filter((subject) =>
    lines.some((line) => line.includes(subject) && line.includes("PROBLEM")),
  );
}

async function elevenMonthsLater(context: DrillContext, terminal: Terminal): Promise<void> {
  const { lab } = context.stage;
  const clock = daysLater(335);
  const nodes = (): unknown => [
    recordsOf(lab.world).configurations.entries(),
    powerEvents(lab.world),
    etcdEvents(lab.world),
  ];
  const before = JSON.stringify(nodes());
  context.check("all four are due", await due(context, terminal, clock), [...outputs, ...files]);
  const { output } = await lab.pulumi(["up", "--yes", "--skip-preview"], clock);
  const isUnchanged = /^Resources:\n +\d+ unchanged$/m.test(output);
  context.check("'pulumi up' changes no resource", isUnchanged ? "" : output, "");
  context.check("no node was configured or restarted", JSON.stringify(nodes()) === before, true);
  context.check("the outputs are renewed", await due(context, terminal, clock), files);
  await terminal.run("renew#credentials", clock);
  context.check("'hybrid credentials' renews the files", await due(context, terminal, clock), []);
  context.check("'pulumi up' at the real time", (await lab.upAgain()).code, 0);
}

async function afterExpiry(context: DrillContext, terminal: Terminal): Promise<void> {
  const tool = (name: string): Promise<string> =>
    terminal.run(`renew#${name}`).then(() => "accepted", messageOf);
  await terminal.run("renew#credentials", daysLater(-400));
  context.check("kubectl is rejected", /logged in|Unauthorized/.test(await tool("kubectl")), true);
  context.check("talosctl is rejected", (await tool("talosctl")).includes("rpc error"), true);
  context.check("the files are due", await due(context, terminal), files);
  await terminal.run("renew#credentials");
  context.check("kubectl after 'hybrid credentials'", await tool("kubectl"), "accepted");
  context.check("talosctl after 'hybrid credentials'", await tool("talosctl"), "accepted");
}

export const renew: Declaration = {
  name: "renew",
  description: "eleven months later, up renews the client certificates; expired ones are replaced",
  tools: ownerTools,
  run: async (context) => {
    const cluster = await context.step("every pod is ready", () => context.stage.cluster());
    const terminal = await Terminal.open(context, {
      CONTROL_PLANE: cluster.addressOf("lab-vps-cp-0"),
    });
    await context.step("eleven months later", () => elevenMonthsLater(context, terminal));
    await context.step("files that were written 400 days ago", () =>
      afterExpiry(context, terminal),
    );
  },
};
