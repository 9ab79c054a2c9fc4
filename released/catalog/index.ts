export * from "../../catalog/index";
