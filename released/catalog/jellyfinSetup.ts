export * from "../../catalog/jellyfinSetup";
