export * from "../../../catalog/apps/immich";
