export * from "../../components/talos/schematic";
