export * from "../../../components/talos/interfaces";
