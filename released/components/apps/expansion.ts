export * from "../../../components/apps/expansion";
