export * from "../../../components/apps/backupScripts";
