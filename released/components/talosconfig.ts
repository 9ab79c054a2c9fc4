export * from "../../components/certificates/talosconfig";
