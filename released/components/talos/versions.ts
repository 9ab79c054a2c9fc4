export * from "../../../components/talos/versions";
