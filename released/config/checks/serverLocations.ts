export * from "../../../config/checks/serverLocations";
