export * from "../../config/model/nodes/talosExtensions";
