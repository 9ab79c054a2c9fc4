export * from "../../../config/checks/appServices";
