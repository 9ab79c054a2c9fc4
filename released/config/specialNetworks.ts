export * from "../../config/specialNetworks";
