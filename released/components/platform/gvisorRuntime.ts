export * from "../../../components/platform/gvisorRuntime";
