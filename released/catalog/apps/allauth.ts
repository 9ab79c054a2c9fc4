export * from "../../../catalog/apps/allauth";
