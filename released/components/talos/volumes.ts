export * from "../../../components/talos/volumes";
