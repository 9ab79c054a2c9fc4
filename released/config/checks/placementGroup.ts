export * from "../../../config/checks/placementGroup";
