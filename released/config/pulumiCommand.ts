export * from "../../config/pulumiCommand";
