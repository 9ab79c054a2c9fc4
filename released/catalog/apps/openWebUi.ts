export * from "../../../catalog/apps/openWebUi";
