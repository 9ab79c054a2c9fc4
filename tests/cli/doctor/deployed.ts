import type { StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { FakeCluster } from "../../support/fakeCluster";
import { pulumiProgram, stateText } from "../../support/fakePulumi";
import type { FakeProgram } from "../../support/runHybrid";

/** The program `pulumi` for the stack `main`, which is deployed as this cluster, and has no secrets. */
export function pulumiOf(fake: FakeCluster, ...more: readonly StateResource[]): FakeProgram {
  const outputs = { kubeconfig: fake.kubeconfig };
  const stack = { urn: "stack", type: resourceType.stack, outputs };
  return pulumiProgram([{ name: "main" }], ([command, verb]) => {
    if (verb === "export") return { stdout: stateText([stack, ...fake.resources, ...more]) };
    return { stdout: JSON.stringify(command === "config" ? {} : outputs) };
  });
}
