export * from "../../components/schematic";
