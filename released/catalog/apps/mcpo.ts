export * from "../../../catalog/apps/mcpo";
