export * from "../../../catalog/apps/firecrawl";
