import type { ResourceValidationArgs } from "@pulumi/policy";
import { elementReaders } from "../../base/values";
import { isNodeMachine } from "./ancestry";

/** Whether the program gives a VM a PCI device. A node without a GPU ignores that input. */
export const declaresPciDevice = (vm: ResourceValidationArgs): boolean =>
  !(isNodeMachine(vm) && vm.opts.ignoreChanges.includes("hostpcis")) &&
  elementReaders(vm.props["hostpcis"]).length > 0;
