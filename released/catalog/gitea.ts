export * from "../../catalog/gitea";
