export * from "../../../components/stack/custom";
