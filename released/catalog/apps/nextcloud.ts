export * from "../../../catalog/apps/nextcloud";
