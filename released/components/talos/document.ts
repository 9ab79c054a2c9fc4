export * from "../../../components/talos/document";
