import { hybridStack } from "./api";

// program.ts composes the five components from the stack file: HybridCluster with its TalosNodes, GaleraDns, Vault and
// GpuInference. Your own resources belong in custom/index.ts (docs/pulumi/custom-code.md).
export = hybridStack();
