export * from "../../../config/planning/installedParts";
