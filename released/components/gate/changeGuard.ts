export * from "../../../components/guards/changeGuard";
