export * from "../../../config/checks/appContainers";
