export * from "../../../components/apps/volumeBackup";
