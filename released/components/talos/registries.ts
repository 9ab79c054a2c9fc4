export * from "../../../components/talos/registries";
