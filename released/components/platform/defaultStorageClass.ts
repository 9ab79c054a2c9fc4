export * from "../../../components/platform/defaultStorageClass";
