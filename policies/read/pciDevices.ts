import type { ResourceValidationArgs } from "@pulumi/policy";
import { elementReaders } from "../../config/base/values";
import { isNodeMachine } from "./ancestry";

/** The PCI devices of a VM. A node without a GPU ignores that input. */
export const declaredPciDevices = (
  vm: ResourceValidationArgs,
): ReturnType<typeof elementReaders> =>
  isNodeMachine(vm) && vm.opts.ignoreChanges.includes("hostpcis")
    ? []
    : elementReaders(vm.props["hostpcis"]);
