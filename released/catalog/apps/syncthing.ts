export * from "../../../catalog/apps/syncthing";
