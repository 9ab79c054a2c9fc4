import type { ResourceValidationArgs } from "@pulumi/policy";
import { type ProgramNode, programNodes } from "./placement";
import type { Program } from "../engine/rule";
import { eachWorkload, type Workload } from "./workloads";
import { checkEach } from "../engine/unknown";

/** Calls `visit` for every workload with the nodes of the program and the resource that creates it. */
export function eachProgramWorkload(
  { inputs }: Program,
  visit: (
    workload: Workload,
    nodes: readonly ProgramNode[],
    resource: ResourceValidationArgs,
  ) => void,
): void {
  const nodes = programNodes(inputs);
  checkEach(inputs, (resource) => {
    eachWorkload(resource, (workload) => {
      visit(workload, nodes, resource);
    });
  });
}
