export * from "../../config/pulumiHome";
