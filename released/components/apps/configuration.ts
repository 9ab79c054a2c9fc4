export * from "../../../components/apps/configuration";
