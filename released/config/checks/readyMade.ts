export * from "../../../config/checks/readyMade";
