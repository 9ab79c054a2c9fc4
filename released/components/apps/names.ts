export * from "../../../components/workloads/appNames";
