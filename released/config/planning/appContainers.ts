export * from "../../../config/planning/appContainers";
