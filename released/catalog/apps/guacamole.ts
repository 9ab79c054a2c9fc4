export * from "../../../catalog/apps/guacamole";
