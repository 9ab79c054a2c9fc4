export * from "../../../components/platform/localPathValues";
