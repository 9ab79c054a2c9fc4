export * from "../../../components/apps/claims";
