export * from "../../../config/checks/sizing/serverLocations";
