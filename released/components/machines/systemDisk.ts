export * from "../../../components/machines/systemDisk";
