export * from "../../../components/talos/machine";
