export * from "../../config/nodeSchema";
