export * from "../../../components/workloads/placement";
