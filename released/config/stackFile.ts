export * from "../../config/stackFile";
