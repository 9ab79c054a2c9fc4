export * from "../../config/sharedStorageSchema";
