export * from "../../../components/platform/unprivileged";
