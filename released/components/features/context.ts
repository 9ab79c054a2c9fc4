export * from "../../../components/features/context";
