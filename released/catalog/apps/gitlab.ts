export * from "../../../catalog/apps/gitlab";
