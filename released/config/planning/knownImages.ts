export * from "../../../config/planning/knownImages";
