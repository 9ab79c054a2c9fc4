export * from "../../catalog/hcloudCsi";
