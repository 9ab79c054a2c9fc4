export * from "../../config/base/specialNetworks";
