export * from "../../../components/inference/gpuStack";
