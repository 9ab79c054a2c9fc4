export * from "../../../config/checks/applications/imageTraps";
