export * from "../../config/file/changedValues";
