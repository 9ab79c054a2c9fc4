export * from "../../../components/platform/ciliumValues";
