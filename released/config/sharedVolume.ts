export * from "../../config/model/storage/sharedVolume";
