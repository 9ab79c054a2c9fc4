export * from "../../../config/checks/appConnectionTraps";
