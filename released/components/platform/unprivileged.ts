export * from "../../../components/workloads/unprivileged";
