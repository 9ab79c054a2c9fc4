export * from "../../../config/checks/applications/readyMade";
