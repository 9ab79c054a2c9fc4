export * from "../../../components/inference/gpuChartValues";
