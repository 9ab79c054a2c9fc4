export * from "../../../config/planning/volumeAttachments";
