export * from "../../components/run/custom";
