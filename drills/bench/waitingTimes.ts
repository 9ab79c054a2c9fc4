import { readFileSync } from "node:fs";
import path from "node:path";
import { passphraseFile } from "../../cli/stack/passphrase";
import { skipCheckpointsVariable } from "../../config/base/pulumi/checkpoints";
import { root } from "../../config/base/root";
import { DrillContext } from "../harness/drill";
import { Stage } from "../grounds/cluster/stage";
import { firstDay } from "../grounds/cluster/firstDay";
import { type Owner, stack } from "../harness/owner";
import { LabError } from "../../lab/lab";
import { checkOutBaseline, releaseCommit } from "../harness/releaseSources";
import { deployFirst, initStack, withEstate } from "../grounds/cluster/estate";
import { type Bench, inRounds, ratioOf, roundsText } from "../harness/bench";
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
  readonly target?: number;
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
    target: 1.35,
  },
  {
    what: `\`hybrid status\`, against that of \`${releaseCommit}\``,
    ours: [hybridOf(), "status"],
    theirs: [hybridOf(release), "status"],
    prints: /: healthy$/m,
  },
];

async function rowOf(owner: Owner, comparison: Comparison): Promise<string> {
  const { what, ours, theirs, prints, target = "none" } = comparison;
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
  const ratios = (["cpuSeconds", "seconds"] as const).map((key) => ratioOf(measured, against, key));
  return `| ${[what, ...ratios, target].join(" | ")} |`;
}

/** What an owner waits for, on the cluster of the drill `life`. */
export const waiting: Bench = {
  name: "waiting",
  title: "What an owner waits for",
  run: async (directory, say, signal) => {
    const release = path.join(directory, "release");
    checkOutBaseline(root, release);
    const rows = [
      `| ratio, ${roundsText} | processor time | duration | target |`,
      "| --- | ---: | ---: | ---: |",
    ];
    const stage = await Stage.open({ root, directory: path.join(directory, "lab"), signal });
    await withEstate(new DrillContext(stage, () => undefined), async (estate) => {
      say("a cluster on one VPS …");
      const owner = estate.newLaptop();
      await initStack(estate, owner, firstDay);
      await deployFirst(estate, owner);
      for (const comparison of comparisons(release)) {
        say(`${comparison.what} …`);
        rows.push(await rowOf(owner, comparison));
      }
    }).finally(() => stage.close());
    return rows.join("\n");
  },
};
