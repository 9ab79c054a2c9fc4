export * from "../../../components/features/plannedResource";
