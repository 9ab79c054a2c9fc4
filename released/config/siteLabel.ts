export * from "../../config/base/kubernetes/siteLabel";
