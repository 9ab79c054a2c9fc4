export * from "../../../components/talos/fixedConfiguration";
