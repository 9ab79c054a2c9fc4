export * from "../../components/talosNode";
