export * from "../../components/talosconfig";
