export * from "../../../config/model/storage/volumeAttachments";
