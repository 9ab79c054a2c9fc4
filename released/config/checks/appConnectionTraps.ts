export * from "../../../config/checks/applications/connectionTraps";
