export * from "../../components/custom";
