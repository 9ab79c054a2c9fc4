import path from "node:path";
import { root } from "../../../base/root";
import { readStackFile } from "../../../platform/stackFile/stackFile";
import { type Bench, inRounds, ratioOf } from "../harness/bench";
import { emptyPack, packOf, previewOf } from "./previewCost";

/** The processor time that the policy pack adds to a preview. */
export const policyPack: Bench = {
  name: "policy-pack",
  method:
    "Previews of `Pulumi.prod.yaml`. The engine starts and calls any pack, so only the ratio to a pack with one empty rule shows the cost of our rules.",
  run: async (directory, say) => {
    say("previews of the production example …");
    const preview = await previewOf(path.join(directory, "stack"), readStackFile(root, "prod"));
    const options = [packOf(root), emptyPack(directory), []];
    // Fills the caches.
    await preview(packOf(root));
    const [ours = [], oneRule = [], none = []] = await inRounds(
      options.map((set) => () => preview(set)),
    );
    const what = "Processor time of a preview with the policy pack, against";
    return [
      { what: `${what} no pack`, value: ratioOf(ours, none, "cpuSeconds") },
      { what: `${what} a pack with one empty rule`, value: ratioOf(ours, oneRule, "cpuSeconds") },
    ];
  },
};
