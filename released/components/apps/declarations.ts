export * from "../../../components/apps/declarations";
