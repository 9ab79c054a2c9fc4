export * from "../../../components/features/clientSecret";
