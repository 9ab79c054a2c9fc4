export * from "../../catalog/localPath";
