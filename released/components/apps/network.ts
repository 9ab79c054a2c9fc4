export * from "../../../components/apps/network";
