export * from "../../../components/apps/mounts";
