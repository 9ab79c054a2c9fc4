export * from "../../../config/checks/appMounts";
