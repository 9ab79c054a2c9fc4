export * from "../../catalog/gpuOperator";
