export * from "../../../catalog/apps/gitea";
