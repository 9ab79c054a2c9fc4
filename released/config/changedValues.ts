export * from "../../config/changedValues";
