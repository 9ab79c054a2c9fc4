export * from "../../../components/platform/placement";
