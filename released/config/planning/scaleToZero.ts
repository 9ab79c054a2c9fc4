export * from "../../../config/planning/scaleToZero";
