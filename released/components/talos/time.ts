export * from "../../../components/talos/time";
