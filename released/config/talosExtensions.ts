export * from "../../config/talosExtensions";
