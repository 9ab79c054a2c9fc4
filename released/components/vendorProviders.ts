export * from "../../components/machines/vendorProviders";
