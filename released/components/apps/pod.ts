export * from "../../../components/apps/pod";
