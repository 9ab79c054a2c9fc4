export * from "../../../components/talos/installer";
