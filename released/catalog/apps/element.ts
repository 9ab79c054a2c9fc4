export * from "../../../catalog/apps/element";
