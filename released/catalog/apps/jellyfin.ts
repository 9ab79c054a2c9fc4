export * from "../../../catalog/apps/jellyfin";
