export * from "../../../components/talos/cluster";
