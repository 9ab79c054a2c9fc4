export * from "../../../components/secrets/csi";
