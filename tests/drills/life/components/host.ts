import { readFileSync } from "node:fs";
import { LocalWorkspace } from "@pulumi/pulumi/automation";
import type { HybridClusterInputs } from "../../../../api";
import { messageOf } from "../../../../base/messageOf";
import { deploy, program } from "../../../../examples/components/automation";

/*
 * `node start.js tests/drills/life/components/host.ts <stack> <deploy | up> [<policy pack> <its settings>]`: the owner's process,
 * which runs the example with the arguments in `args.json`. It never calls `process.exit`.
 */

const [stackName = "", command, ...pack] = process.argv.slice(2);
const args = JSON.parse(readFileSync("args.json", "utf8")) as HybridClusterInputs;
const options = {
  policyPacks: pack.slice(0, 1),
  policyPackConfigs: pack.slice(1),
  onOutput: (text: string) => process.stdout.write(text),
};

async function upWithoutPreview(): Promise<unknown> {
  const inline = (): Promise<object> => Promise.resolve(program(args));
  const named = { projectName: "clusters", stackName, program: inline };
  return (await LocalWorkspace.selectStack(named)).up(options);
}

(command === "deploy" ? deploy(stackName, args, options) : upWithoutPreview()).catch(
  (error: unknown) => {
    console.log(`rejected: ${messageOf(error)}`);
    process.exitCode = 2;
  },
);
