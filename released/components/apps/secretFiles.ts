export * from "../../../components/apps/secretFiles";
