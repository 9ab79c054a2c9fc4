export * from "../../config/sharedVolume";
