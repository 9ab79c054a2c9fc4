import { type Bench, durationText, type Figure } from "../harness/bench";
import { inNewClone, timeCommand } from "./clones";

interface Step {
  readonly line: string;
  readonly when: string;
}

/** They run in one clone, so that the first command also installs the packages. */
const steps: readonly Step[] = [
  { line: "./hybrid preview", when: "in a new clone" },
  { line: "./hybrid preview", when: "the second time" },
  { line: "./hybrid lab", when: "after the preview" },
  { line: "./hybrid lab", when: "the second time" },
  { line: "./hybrid lab down", when: "after the lab" },
];

/** The duration of the commands in the README. */
export const readme: Bench = {
  name: "readme",
  method:
    "Each figure is from one run. The first command in a new clone also installs the packages. The machine's caches already have the tools and npm's downloads.",
  run: async (_directory, say, interruption) => {
    const figures: Figure[] = [];
    await inNewClone(async (clone) => {
      for (const { line, when } of steps) {
        interruption.throwIfAborted();
        say(`${line} …`);
        const { seconds } = await timeCommand(line, clone);
        figures.push({ what: `Duration of \`${line}\` ${when}`, value: durationText(seconds) });
      }
    });
    return figures;
  },
};
