import { type Bench, durationText, type Figure } from "../harness/bench";
import { inNewClone, timeCommand } from "./clones";

interface Step {
  readonly line: string;
  readonly when: string;
}

/** Each list runs in a clone of its own, so that its first command also installs the packages. */
const sessions: readonly (readonly Step[])[] = [
  [
    { line: "./hybrid preview", when: "in a new clone" },
    { line: "./hybrid preview", when: "the second time" },
    { line: "./hybrid lab", when: "after the preview" },
    { line: "./hybrid lab", when: "the second time" },
    { line: "./hybrid lab down", when: "after the lab" },
  ],
  [{ line: "npm install && npm test", when: "in a new clone" }],
];

/** The duration of the commands in the README. */
export const readme: Bench = {
  name: "readme",
  method:
    "Each figure is from one run. The first command in a new clone also installs the packages. The machine's caches already have the tools and npm's downloads.",
  run: async (_directory, say, interruption) => {
    const figures: Figure[] = [];
    for (const steps of sessions) {
      await inNewClone(async (clone) => {
        for (const { line, when } of steps) {
          interruption.throwIfAborted();
          say(`${line} …`);
          const { seconds } = await timeCommand(line, clone);
          figures.push({ what: `Duration of \`${line}\` ${when}`, value: durationText(seconds) });
        }
      });
    }
    return figures;
  },
};
