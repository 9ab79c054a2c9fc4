export * from "../../../config/checks/appImageTraps";
