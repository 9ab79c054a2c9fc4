export * from "../../../components/platform/snapshotJob";
