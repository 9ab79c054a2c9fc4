export * from "../../../components/apps/container";
