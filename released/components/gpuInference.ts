export * from "../../components/gpuInference";
