export * from "../../../config/checks/serverTypeChoice";
