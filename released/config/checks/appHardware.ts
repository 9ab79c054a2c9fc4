export * from "../../../config/checks/applications/hardware";
