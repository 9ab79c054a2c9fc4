export * from "../../../components/inference/modelServer";
