export * from "../../../components/talos/network";
