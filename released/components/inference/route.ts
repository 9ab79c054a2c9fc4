export * from "../../../components/inference/route";
