import { recordName, recordNamespace } from "../../../../config/run/restoreRun";
import { run, seconds, until } from "../../grounds/daemons/command";
import { options } from "../../grounds/daemons/run";
import type { Owner } from "../../harness/owner";
import { randomNumbers } from "../../harness/randomNumbers";
import { readStatus } from "../../../../lab/supervisor/status";
import type { RestoreCommand } from "./command";
import { type LostHome, type Scenario, withData } from "./home";

export const seed = Number(process.env["SEED"] ?? options.seed);

type Random = () => number;

/** Each scenario has its own numbers, so that `--only` repeats it. */
const numbersOf = (scenario: number): Random => randomNumbers(seed * 3 + scenario);

/** Holds the photos at a share of their bytes, and waits for that. */
async function holdPhotos(home: LostHome, command: RestoreCommand, share: number): Promise<void> {
  const { context, line } = home.ground;
  const bytes = Math.floor(share * (home.saved.bytes.get("photos") ?? 0));
  line.limit("photos", bytes);
  const isHeld = await command.runsUntil(() => line.holds("photos"));
  context.check(`the download of the photos reaches ${bytes} bytes`, isHeld, true);
}

/** Waits for a random event of the restore, and for up to 20 s more. */
async function randomMoment(home: LostHome, command: RestoreCommand, random: Random) {
  const { context, node, line } = home.ground;
  const events: Readonly<Record<string, () => Promise<boolean>>> = {
    "the node has joined": async () => (await node.list("Node")).length > 0,
    "the cluster has the record": async () =>
      (await node.list("ConfigMap", recordNamespace)).some(
        ({ metadata }) => metadata.name === recordName,
      ),
    "the first Job runs": async () =>
      (await Promise.all(withData.map((name) => home.workers(name)))).flat().length > 0,
    "the photos arrive": () => Promise.resolve(line.downloaded("photos") > 1 << 20),
  };
  const choices = Object.entries(events);
  const [event, hasHappened] = choices[Math.floor(random() * choices.length)] ?? [];
  const delay = 20 * random() ** 2;
  context.measure(`the moment with SEED=${seed}`, `${delay.toFixed(1)} s after ${event}`);
  if (hasHappened && (await command.runsUntil(hasHappened))) await seconds(delay);
}

/** A run that a disturbance has failed must leave a restore that the next run ends. */
async function checkEnding(home: LostHome, owner: Owner, code: number): Promise<void> {
  await home.checkOutcome(code, [0, 1]);
  if (code === 0) return;
  await home.checkOutcome(await home.restore(owner, ["--yes"]).end);
}

const kills: Scenario = {
  name: "disturbance: kills",
  description: "the command is killed twice; a Job goes on, and the next run adopts it",
  run: async (home) => {
    const { context, line, node, newLaptop } = home.ground;
    const [owner, random] = [newLaptop(), numbersOf(0)];
    const size = home.saved.bytes.get("photos") ?? 0;
    const share = 0.1 + 0.6 * random();
    await context.step("a kill at a random moment", async () => {
      const command = home.restore(owner, [...home.fromSheet, "--yes"]);
      await command.runsUntil(() => node.hasCluster);
      line.limit("photos", share * size);
      await randomMoment(home, command, random);
      await home.checkOutcome(await command.kill(), [137]);
    });
    const pods = await context.step("a kill while the photos arrive", async () => {
      const command = home.restore(owner, ["--yes"]);
      await holdPhotos(home, command, share);
      const workers = await home.workers("photos");
      await home.checkOutcome(await command.kill(), [137]);
      line.limit("photos", (share + 0.2) * size);
      await until(() => Promise.resolve(line.holds("photos")), 120);
      context.check("the download goes on without a command", line.holds("photos"), true);
      return workers;
    });
    await context.step("the next run", async () => {
      node.readLogs.clear();
      const command = home.restore(owner, ["--yes"]);
      const hasEnded = async (): Promise<boolean> =>
        (await home.workers("photos")).join() !== pods.join();
      const isFollowed = (): boolean => pods.some((pod) => node.readLogs.has(pod));
      await command.runsUntil(async () => isFollowed() || (await hasEnded()));
      context.check(
        "it follows the Job of the killed run",
        isFollowed() && !(await hasEnded()),
        true,
      );
      const before = line.downloaded("photos");
      line.release();
      await home.checkOutcome(await command.end);
      const ratio = (line.downloaded("photos") - before) / size;
      context.check("it downloads only the rest of the photos", ratio < 0.8 || ratio, true);
    });
  },
};

const cutConnection: Scenario = {
  name: "disturbance: cut connection",
  description: "the laptop does not reach the node for up to a minute",
  run: async (home) => {
    const { context, newLaptop } = home.ground;
    const [owner, random] = [newLaptop(), numbersOf(1)];
    const command = home.restore(owner, [...home.fromSheet, "--yes"]);
    await randomMoment(home, command, random);
    const { forwarders = [] } = readStatus(context.stage.lab.directory) ?? {};
    context.check("the API has an address to cut", forwarders.length > 0, true);
    // The route exists only in the network namespace of the drill.
    const route = async (verb: string): Promise<void> => {
      for (const { address } of forwarders)
        await run("ip", ["route", verb, "unreachable", address, "table", "local"]);
    };
    const duration = Math.round(20 + 40 * random());
    context.measure("the cut", `${duration} s`);
    await route("add");
    await seconds(duration).finally(() => route("del"));
    await checkEnding(home, owner, await command.end);
  },
};

const secondRun: Scenario = {
  name: "disturbance: second run",
  description: "the owner starts the command again in another terminal",
  run: async (home) => {
    const { context, newLaptop } = home.ground;
    const owner = newLaptop();
    const first = home.restore(owner, [...home.fromSheet, "--yes"]);
    await randomMoment(home, first, numbersOf(2));
    const codes = await Promise.all([first.end, home.restore(owner, ["--yes"]).end]);
    context.check(
      "exit codes other than 0 and 1",
      codes.filter((code) => code > 1),
      [],
    );
    await checkEnding(home, owner, Math.min(...codes));
  },
};

export const disturbances: readonly Scenario[] = [kills, cutConnection, secondRun];
