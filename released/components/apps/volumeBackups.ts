export * from "../../../components/apps/volumeBackups";
