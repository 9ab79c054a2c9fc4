export * from "../../../components/apps/sharedVolume";
