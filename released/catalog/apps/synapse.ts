export * from "../../../catalog/apps/synapse";
