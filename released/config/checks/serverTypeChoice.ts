export * from "../../../config/checks/sizing/serverTypeChoice";
