import { readFileSync } from "node:fs";
import path from "node:path";
import { passphraseFile } from "../../../cli/stack/passphrase";
import { skipCheckpointsVariable } from "../../../base/pulumi/checkpoints";
import { root } from "../../../base/root";
import { DrillContext } from "../harness/drill";
import { Stage } from "../grounds/cluster/stage";
import { firstDay } from "../grounds/cluster/firstDay";
import { type Owner, stack } from "../harness/owner";
import { LabError } from "../../../lab/lab";
import { checkOutBaseline, lastRelease } from "../harness/releaseSources";
import { deployFirst, initStack, withEstate } from "../grounds/cluster/estate";
import { type Bench, type Figure, inRounds, ratioOf } from "../harness/bench";
import { hybridOf } from "../harness/hybrid";
import { timed } from "./processorTime";

interface Times {
  readonly seconds: number;
  readonly cpuSeconds: number;
}

interface Comparison {
  readonly what: string;
  readonly ours: readonly string[];
  readonly theirs: readonly string[];
  /** Both must print it, or they have not done the same work. */
  readonly prints: RegExp;
}

const comparisons = (release: string): readonly Comparison[] => [
  {
    what: "`hybrid up` without a change, against `pulumi preview`",
    ours: [hybridOf(), "up"],
    theirs: [
      "env",
      `${skipCheckpointsVariable}=true`,
      "pulumi",
      "preview",
      "--stack",
      stack,
      "--policy-pack",
      "policies",
    ],
    prints: /: no changes$|^Resources:\n +\d+ unchanged$/m,
  },
  {
    what: `\`hybrid status\`, against release ${lastRelease}`,
    ours: [hybridOf(), "status"],
    theirs: [hybridOf(release), "status"],
    prints: /: healthy$/m,
  },
];

async function compare(owner: Owner, comparison: Comparison): Promise<readonly Figure[]> {
  const { what, ours, theirs, prints } = comparison;
  const passphrase = readFileSync(passphraseFile(owner.project, stack), "utf8").trim();
  const env = { ...owner.env, PULUMI_CONFIG_PASSPHRASE: passphrase };
  const sides = [ours, theirs].map((words) => async (): Promise<Times> => {
    const start = performance.now();
    const { code, output, cpuSeconds } = await timed(words, { cwd: owner.project, env });
    if (code === 0 && prints.test(output))
      return { seconds: (performance.now() - start) / 1_000, cpuSeconds };
    throw new LabError(
      `${output}${words.join(" ")}: expected exit code 0 and ${prints.source}, got ${code}`,
    );
  });
  // Fills the caches.
  for (const side of sides) await side();
  const [measured = [], against = []] = await inRounds(sides);
  return [
    { what: `Duration of ${what}`, value: ratioOf(measured, against, "seconds") },
    { what: `Processor time of ${what}`, value: ratioOf(measured, against, "cpuSeconds") },
  ];
}

/** What an owner waits for, on the cluster of the drill `life`. */
export const waiting: Bench = {
  name: "waiting",
  method:
    "The cluster is one simulated VPS with an application and a bucket, on the lab's control plane. `pulumi preview` has the same stack and policy pack, and also skips its checkpoints.",
  run: async (directory, say, signal) => {
    const release = path.join(directory, "release");
    checkOutBaseline(root, release);
    const figures: Figure[] = [];
    const stage = await Stage.open({ root, directory: path.join(directory, "lab"), signal });
    await withEstate(new DrillContext(stage, () => undefined), async (estate) => {
      say("a cluster on one VPS …");
      const owner = estate.newLaptop();
      await initStack(estate, owner, firstDay);
      await deployFirst(estate, owner);
      for (const comparison of comparisons(release)) {
        say(`${comparison.what} …`);
        figures.push(...(await compare(owner, comparison)));
      }
    }).finally(() => stage.close());
    return figures;
  },
};
