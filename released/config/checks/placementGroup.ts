export * from "../../../config/checks/nodes/placementGroup";
