export * from "../../components/vendorProviders";
