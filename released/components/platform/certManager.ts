export * from "../../../components/platform/certManager";
