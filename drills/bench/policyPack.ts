import path from "node:path";
import { root } from "../../config/base/root";
import { readStackFile } from "../../config/file/stackFile";
import { type Bench, inRounds, ratioOf, roundsText } from "../harness/bench";
import { javaScriptRuntime, packOf, previewOf, writeProject } from "./previewCost";

const oneRulePack = (directory: string): string =>
  writeProject(path.join(directory, "one-rule"), {
    "PulumiPolicy.yaml": `version: 0.0.1\n${javaScriptRuntime}`,
    "package.json": '{ "name": "one-rule", "version": "0.0.1" }',
    "index.js": `const { PolicyPack } = require("${root}/node_modules/@pulumi/policy");
new PolicyPack("one-rule", {
  policies: [{ name: "nothing", description: "Nothing.", validateResource: () => {} }],
});`,
  });

/** The processor time that the policy pack adds to a preview. */
export const policyPack: Bench = {
  name: "policy-pack",
  title: "Policy pack",
  run: async (directory, say) => {
    say("previews of the production example …");
    const preview = await previewOf(path.join(directory, "stack"), readStackFile(root, "prod"));
    const options = [packOf(root), ["--policy-pack", oneRulePack(directory)], []];
    // Fills the caches.
    await preview(packOf(root));
    const [ours = [], one = [], none = []] = await inRounds(
      options.map((set) => () => preview(set)),
    );
    return [
      `| production example with the pack, against | processor time, ${roundsText} |`,
      "| --- | ---: |",
      `| no pack | ${ratioOf(ours, none, "cpuSeconds")} |`,
      `| a pack with one empty rule | ${ratioOf(ours, one, "cpuSeconds")} |`,
    ].join("\n");
  },
};
