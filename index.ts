import { hybridStack } from "./api";

// The stack file describes the cluster. Your own resources belong in custom/index.ts (docs/pulumi/custom-code.md).
export = hybridStack();
