export * from "../../../components/uploads/snapshotJob";
