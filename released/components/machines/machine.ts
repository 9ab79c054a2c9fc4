export * from "../../../components/machines/machine";
