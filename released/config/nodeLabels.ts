export * from "../../config/nodeLabels";
