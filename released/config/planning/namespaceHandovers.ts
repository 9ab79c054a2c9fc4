export * from "../../../config/planning/namespaceHandovers";
