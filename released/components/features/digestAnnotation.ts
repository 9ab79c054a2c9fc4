export * from "../../../components/features/digestAnnotation";
