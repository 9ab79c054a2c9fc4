export * from "../../config/versions";
