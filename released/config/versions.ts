export * from "../../config/base/versions";
