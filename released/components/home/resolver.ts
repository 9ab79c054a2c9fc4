export * from "../../../components/home/resolver";
