export * from "../../../components/talos/pendingSchematics";
