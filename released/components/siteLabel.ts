export * from "../../components/siteLabel";
