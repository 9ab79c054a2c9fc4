import { options, runDrills } from "../../grounds/daemons/run";
import type { PodDrill } from "../../grounds/realNode/pods/podDrill";
import { runOnRealNode } from "../../grounds/realNode/run";
import { drills } from "./drills";
import { modelHost } from "./modelServer";
import { providerHost } from "../../grounds/realNode/ready-made/provider";

/*
 * `node start.js tests/drills/apps/ready-made/main.ts [--only <part of a name>] [--logs <directory>]`: ready-made applications on
 * a real node. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const chosen = drills.filter(({ name }) => name.includes(options.only));
const imagesOf = (some: readonly PodDrill[]) => [...new Set(some.flatMap(({ images }) => images))];

/** The node has an image from the first scenario that needs it to the last one. */
const withItsImages = (drill: PodDrill): PodDrill => ({
  ...drill,
  run: async (context) => {
    const index = chosen.indexOf(drill);
    const notIn = (others: readonly PodDrill[]) =>
      drill.images.filter((image) => !imagesOf(others).includes(image));
    await context.step("import of the images", async () => {
      for (const image of notIn(chosen.slice(0, index))) await context.stage.importImage(image);
    });
    await drill.run(context);
    for (const image of notIn(chosen.slice(index + 1))) await context.stage.removeImage(image);
  },
});

runOnRealNode(
  __filename,
  {
    stack: "drill",
    images: imagesOf(chosen),
    importsImagesLater: true,
    hostnames: [providerHost, modelHost],
  },
  (stage) => runDrills(stage, drills.map(withItsImages)),
);
