export * from "../../../config/checks/appReferences";
