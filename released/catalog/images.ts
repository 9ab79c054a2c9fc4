export * from "../../catalog/images";
