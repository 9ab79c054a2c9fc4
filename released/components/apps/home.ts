export * from "../../../components/apps/home";
