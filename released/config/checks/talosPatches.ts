export * from "../../../config/checks/talosPatches";
