import { readFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { without } from "../../../cli/deploy/removal/stateEdits";
import { ProxmoxCluster } from "../../../simulation/proxmox/cluster";
import type { Finished, Lab } from "../../../lab/lab";
import { leftovers } from "../grounds/cluster/leftovers";
import { recoverLab, unlockLab } from "../../../lab/recover/recoverLab";
import { labProcesses } from "../../../lab/supervisor/labProcesses";
import type { Declaration } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { converge, disagreements } from "../grounds/cluster/convergence";
import { randomNumbers } from "../harness/randomNumbers";

/** Command lines of the processes of a run. */
const processes = {
  engine: /^(\S*\/)?pulumi /,
  program: /\/cmd\/run(\/index\.js)? /,
  hcloud: /\/plugins\/main\.ts hcloud/,
  proxmoxve: /\/plugins\/main\.ts proxmoxve/,
};
type Victim = keyof typeof processes;

/** A refresh fails at a deleted user, token or mapping, so the runbook removes it from the state. */
async function forgetUnreadable({ cli, world }: Lab): Promise<void> {
  const [state, objects] = [await cli.state(), new ProxmoxCluster(world).allObjects()];
  const gone = state.deployment.resources.filter(
    ({ type, id }) =>
      /^proxmoxve:.*:(UserLegacy|Token|Pci)$/.test(type) && !objects.some((one) => one.id === id),
  );
  if (gone.length > 0) await cli.importState(without(state, gone));
}

/** Runs a command, and kills one of its processes after it has printed some lines. */
async function kill(
  context: DrillContext,
  victim: Victim,
  lineCount: number,
  run: () => Promise<Finished>,
): Promise<void> {
  const { directory } = context.stage.lab;
  const log = path.join(directory, "log", "pulumi.log");
  const printed = (): number => readFileSync(log, "utf8").split("\n").length;
  const ofRun = (...patterns: readonly RegExp[]) =>
    labProcesses(directory).filter(({ command }) =>
      patterns.some((pattern) => pattern.test(command.join(" "))),
    );
  const end = printed() + lineCount;
  const command = { isOver: false };
  const finished = run().finally(() => {
    command.isOver = true;
  });
  while (!command.isOver && printed() < end) await sleep(5);
  const [found] = ofRun(processes[victim]);
  if (found !== undefined) process.kill(found.pid, "SIGKILL");
  await finished;
  context.check(`${victim} is killed after ${lineCount} lines`, found !== undefined, true);
  await context.eventually("every process of the run ends", [], () =>
    ofRun(...Object.values(processes)).map(({ command }) => command.join(" ")),
  );
}

/** Kills three runs of `up` and two of `destroy`. Each continues where the one before was killed. */
async function round(context: DrillContext, seed: number): Promise<void> {
  const { lab, stackFile } = context.stage;
  const random = randomNumbers(seed);
  const lines = (): number => 1 + Math.floor(random() * 35);
  await lab.start();
  lab.configure(stackFile);
  for (const victim of ["engine", "program", "hcloud"] as const) {
    await context.step(`seed ${seed}: 'up' loses ${victim}`, async () => {
      await kill(context, victim, lines(), () => lab.up());
      const { problems } = await recoverLab(lab);
      context.check("'hybrid recover' looks up every resource", problems, []);
      // The next run downloads disk images again.
      const differences = (await disagreements(lab)).filter((one) => !one.includes(": file "));
      context.check("the state matches the vendors", differences, []);
    });
  }
  await context.step(`seed ${seed}: 'up' completes`, () => converge(context));
  for (const victim of ["engine", "proxmoxve"] as const) {
    await context.step(`seed ${seed}: 'destroy' loses ${victim}`, async () => {
      await kill(context, victim, lines(), () => lab.destroy());
      await unlockLab(lab);
    });
  }
  await context.step(`seed ${seed}: 'destroy' completes`, async () => {
    await forgetUnreadable(lab);
    const { code, output } = await lab.destroy({ refreshes: true });
    context.check("'pulumi destroy' succeeds", code === 0 ? "" : output, "");
    context.check("the state matches the vendors", await disagreements(lab), []);
    const left = leftovers(lab.world).filter(({ isRetained }) => !isRetained);
    context.check("no vendor has anything left", left, []);
  });
}

const rounds = async (context: DrillContext, count: number, firstSeed: number): Promise<void> => {
  for (let seed = firstSeed; seed < firstSeed + count; seed += 1) await round(context, seed);
};

export const interrupted: Declaration = {
  name: "interrupted",
  description:
    "engine, program or plugin is killed during up and destroy: 'hybrid recover' repairs",
  tools: ["cluster"],
  run: (context) => rounds(context, 1, 5),
};

export const interruptedSoak: Declaration = {
  name: "interrupted-soak",
  description: "killed runs for hours: make soak ROUNDS=<number> SEED=<number>",
  dueAfter: "'hybrid recover', or the version of Pulumi or a plugin",
  tools: ["cluster"],
  isLong: true,
  run: (context) =>
    rounds(context, Number(process.env["ROUNDS"] ?? 100), Number(process.env["SEED"] ?? 1)),
};
