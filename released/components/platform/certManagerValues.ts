export * from "../../../components/platform/certManagerValues";
