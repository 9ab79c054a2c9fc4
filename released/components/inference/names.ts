export * from "../../../components/inference/names";
