export * from "../../../catalog/apps/liteLlm";
