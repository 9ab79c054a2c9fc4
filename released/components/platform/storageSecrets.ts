export * from "../../../components/workloads/configHash";
