export * from "../../../components/platform/fixedDatastores";
