export * from "../../../catalog/apps/searxng";
