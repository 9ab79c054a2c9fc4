export * from "../../../config/checks/applications/attachments";
