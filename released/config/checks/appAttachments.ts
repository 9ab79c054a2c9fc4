export * from "../../../config/checks/appAttachments";
