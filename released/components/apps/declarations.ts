export * from "../../../components/routing/declarations";
