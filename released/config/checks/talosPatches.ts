export * from "../../../config/checks/nodes/talosPatches";
