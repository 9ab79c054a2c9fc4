export * from "../../../catalog/apps/mediaManager";
